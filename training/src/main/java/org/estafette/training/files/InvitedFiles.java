package org.estafette.training.files;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.estafette.cache.UserCache;
import org.estafette.format.data.DataFiles;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.reference.DeclaredKeys;
import org.estafette.training.config.setting.Settings;

/**
 * Keeps the paths of a coordinator from meaning anything on a node that it has invited. Such a node
 * does not even look for a copy there: that it has a file, and what differs, would tell of its
 * disk.
 */
public final class InvitedFiles {
  private InvitedFiles() {}

  /**
   * Points each part that the node's user has not named to a place where nothing is. So a part is
   * either fetched or missing, whatever the coordinator says of it or leaves unsaid.
   */
  public static RunConfig confine(RunConfig config) {
    MethodKind.refuseBuiltInClasses(DeclaredKeys.KINDS, config.source(), config::isSet);
    ConfiguredFiles configured = new ConfiguredFiles(config);
    Map<String, String> places = new HashMap<>();
    for (Part part : Part.values()) {
      if (configured.namesFile(part) && !config.isSet(part.setting)) {
        places.merge(
            part.setting, nowhere(part).toString(), (a, b) -> DataFiles.joined(List.of(a, b)));
      }
    }
    Settings confined = Settings.NONE;
    for (Map.Entry<String, String> place : places.entrySet()) {
      confined =
          confined.withTemporary(
              place.getKey(),
              place.getValue(),
              "an invited node does not use the coordinator's paths");
    }
    return config.with(confined);
  }

  /** Whether a part of a confined configuration is missing unless it is fetched. */
  static boolean mustFetch(RunConfig config, Part part) {
    return new ConfiguredFiles(config).value(part).equals(nowhere(part).toString());
  }

  private static Path nowhere(Part part) {
    return UserCache.fetched().resolve("not-fetched").resolve(part.key);
  }
}
