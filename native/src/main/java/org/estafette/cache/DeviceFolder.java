package org.estafette.cache;

/**
 * The folder of the cache in which an extension keeps the libraries and the compiled kernels of its
 * devices. The extension offers this as a service, and without it the cache leaves the folder
 * alone.
 */
public interface DeviceFolder {
  String name();

  /** What users call the kernels, such as "OpenCL kernels". */
  String kernels();

  /** Whether a folder in it is a {@link CacheKind#LIBRARY}. */
  boolean isLibrary(String folder);

  /** Whether a folder in an entry of {@link CacheKind#KERNELS} is that of a compiler. */
  boolean isCompiler(String folder);
}
