package org.estafette.training.files;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.estafette.training.feed.RunData;
import org.estafette.training.files.ListedPart.Offer;

/** Manifests: refused in plain text, or read into names that stay inside their folder. */
public final class ManifestFuzz {
  private static final Path FOLDER = Path.of("/cache");

  private ManifestFuzz() {}

  /** Taken as JSON, and also as names, one on each line, in a manifest whose digest is right. */
  public static void fuzzerTestOneInput(byte[] data) {
    read(data);
    byte[] named;
    try {
      named = withNames(new String(data, StandardCharsets.UTF_8).split("\n", -1));
    } catch (IllegalArgumentException refused) {
      return;
    }
    read(named);
  }

  private static void read(byte[] json) {
    FileManifest manifest;
    try {
      manifest = FileManifest.parse(json);
    } catch (IllegalArgumentException e) {
      if (e.getMessage().chars().anyMatch(Character::isISOControl)) {
        throw new IllegalStateException("the refusal can steer a terminal", e);
      }
      return;
    }
    if (!Arrays.equals(FileManifest.parse(manifest.json()).json(), manifest.json())) {
      throw new IllegalStateException("is not written as it was read");
    }
    for (Part part : Part.values()) {
      ListedPart listed = manifest.get(part);
      for (ListedFile file : listed == null ? List.<ListedFile>of() : listed.files()) {
        // In a locale without UTF-8, Java cannot make a path of other characters.
        String name = (listed.name() + "/" + file.name()).replaceAll("\\P{ASCII}", "x");
        Path path = FOLDER.resolve(name);
        if (!path.startsWith(FOLDER) || path.equals(FOLDER) || !path.normalize().equals(path)) {
          throw new IllegalStateException(path + " is not a plain path below " + FOLDER);
        }
      }
    }
  }

  /** The first name is the part's, the others are those of its files. */
  private static byte[] withNames(String... names) {
    List<ListedFile> files =
        Stream.of(names).skip(1).map(name -> new ListedFile(name, 1, "a".repeat(64))).toList();
    var served =
        new ListedPart(
            Part.MODEL.key,
            Offer.SERVED,
            "",
            names[0],
            files.size(),
            ListedPart.digest(files),
            files);
    var withheld = ListedPart.withheld(Part.DATA, "it is private", 5, "b".repeat(64));
    return FileManifest.of(
            List.of(served, withheld),
            Map.of("data.path", List.of(7L)),
            new RunData(false, 9, false),
            "")
        .json();
  }

  /** Valid manifests, and names. */
  public static List<byte[]> seeds() {
    return List.of(
        withNames("model", "config.json", "a/é.safetensors"),
        withNames("text.txt", ""),
        FileManifest.pending(7, new RunData(true, 1, false)).json(),
        "model\na/b\nc.d".getBytes(StandardCharsets.UTF_8),
        "model\na/../../b".getBytes(StandardCharsets.UTF_8));
  }
}
