package org.estafette.cache;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;

/** The {@link DeviceFolder}s of the extensions on the class path. */
final class DeviceFolders {
  static final List<DeviceFolder> ALL =
      ServiceLoader.load(DeviceFolder.class, DeviceFolder.class.getClassLoader()).stream()
          .map(ServiceLoader.Provider::get)
          .toList();

  private DeviceFolders() {}

  /** The device folder that contains an entry. */
  static Optional<DeviceFolder> around(Path entry) {
    return ALL.stream()
        .filter(f -> entry.endsWith(f.name() + "/" + CacheFiles.name(entry)))
        .findFirst();
  }
}
