package org.estafette.device.cuda;

import org.estafette.notice.Texts;

/** Caches compiled kernels by compiler, driver, architecture and a hash of the source. */
record CachedCompiler(Nvrtc compiler, CudaCache cache, int driver) implements KernelCompiler {
  @Override
  public byte[] compile(String file, int architecture) {
    String entry =
        Texts.format(
            "driver-%d/nvrtc-%d/sm_%d/%s-%s.cubin",
            driver,
            compiler.version(),
            architecture,
            file.replace(".cu", ""),
            KernelSources.hash(file, Nvrtc.options(architecture)));
    byte[] cached = cache.get(entry);
    if (cached != null) {
      return cached;
    }
    byte[] compiled = compiler.compile(file, architecture);
    cache.put(entry, compiled);
    return compiled;
  }

  @Override
  public boolean supports(int architecture) {
    return compiler.supports(architecture);
  }

  @Override
  public String description() {
    return compiler.description();
  }
}
