package org.estafette.training.python;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.estafette.training.process.EngineProcess;

/** Starts the Python code of the PyTorch engine. */
public final class EngineCode {
  private static final String PACKAGE = "estafette_engine";

  /** Nothing is imported from the current folder, where a user may have a file named torch.py. */
  private static final String MAIN =
      "import runpy, sys; sys.path[:] = [*filter(None, sys.path), sys.argv[1]];"
          + " sys.path.insert(0, sys.path.pop()); runpy.run_module('"
          + PACKAGE
          + "', run_name='__main__')";

  private EngineCode() {}

  /** Starts it, without waiting for its imports. */
  public static EngineProcess start(Path python) {
    return EngineProcess.start(
        "the PyTorch engine",
        List.of(python.toString(), "-c", MAIN, code().toString()),
        environment());
  }

  /** The jar or folder that has the engine's Python; Python imports from either. */
  private static Path code() {
    String file = PACKAGE + "/__main__.py";
    String url = String.valueOf(EngineCode.class.getResource("/" + file));
    String root = url.substring(0, url.length() - file.length());
    return Path.of(URI.create(root.replaceFirst("^jar:(.*)!/$", "$1")));
  }

  /** Nothing in it may renumber the GPUs: cuda:0 is the same card for both engines. */
  public static Map<String, String> environment() {
    // transformers must not fetch kernels, which are code.
    return Map.of("HF_HUB_OFFLINE", "1", "USE_HUB_KERNELS", "0", "PYTHONUNBUFFERED", "1");
  }
}
