package org.estafette.kernel;

/**
 * The Vector API's module. {@code --add-modules=jdk.incubator.vector} makes every start print a
 * warning that means nothing to users; the module can be loaded later instead, as the JDK does with
 * its own agents.
 */
public final class VectorModule {
  /** The JVM flag needed to load the module after startup. */
  public static final String EXPORT = "--add-exports=java.base/jdk.internal.module=ALL-UNNAMED";

  private static final String NAME = "jdk.incubator.vector";
  private static final String CHECKS = NAME + ".VECTOR_ACCESS_OOB_CHECK";

  private VectorModule() {}

  /** Why vector kernels are unavailable or slow in this JVM; empty if they are usable. */
  static String refusal() {
    if (!load()) {
      return "the Vector API is not available (start java with --add-modules=jdk.incubator.vector)";
    }
    // Without the optimising compiler each vector is an object.
    String vm = System.getProperty("java.vm.info", "");
    return vm.contains("interpreted") || vm.contains("emulated-client")
        ? "the optimising JIT compiler is off (start java without -Xint and -XX:TieredStopAtLevel)"
        : "";
  }

  /**
   * Loads the module if necessary. Must be called before any class that uses vectors.
   *
   * @return whether it is available; false if the JVM was started with neither flag
   */
  public static synchronized boolean load() {
    if (System.getProperty(CHECKS) == null) {
      System.setProperty(CHECKS, "0"); // Kernels check their bounds once per call.
    }
    if (ModuleLayer.boot().findModule(NAME).isPresent()) {
      return true;
    }
    try {
      // By reflection: javac --release cannot see packages that are not exported.
      Class.forName("jdk.internal.module.Modules")
          .getMethod("loadModule", String.class)
          .invoke(null, NAME);
      return true;
    } catch (ReflectiveOperationException e) {
      return false;
    }
  }
}
