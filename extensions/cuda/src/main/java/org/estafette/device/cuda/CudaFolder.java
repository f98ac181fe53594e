package org.estafette.device.cuda;

import org.estafette.cache.DeviceFolder;

/** Tells the cache what {@link CudaLibraries} and {@link CachedCompiler} write into it. */
public final class CudaFolder implements DeviceFolder {
  static final String NAME = "cuda";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public String kernels() {
    return "CUDA kernels";
  }

  @Override
  public boolean isLibrary(String folder) {
    return folder.matches("cuda-(redist-)?\\d[\\w.-]*");
  }

  @Override
  public boolean isCompiler(String folder) {
    return folder.matches("nvrtc-\\d+");
  }
}
