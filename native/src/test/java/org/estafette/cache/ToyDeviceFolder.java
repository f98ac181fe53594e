package org.estafette.cache;

/** The folder of a device that only the tests have. */
public final class ToyDeviceFolder implements DeviceFolder {
  @Override
  public String name() {
    return "toy";
  }

  @Override
  public String kernels() {
    return "toy kernels";
  }

  @Override
  public boolean isLibrary(String folder) {
    return folder.startsWith("toy-");
  }

  @Override
  public boolean isCompiler(String folder) {
    return folder.startsWith("compiler-");
  }
}
