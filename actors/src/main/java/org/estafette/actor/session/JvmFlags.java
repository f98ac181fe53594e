package org.estafette.actor.session;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import org.estafette.kernel.VectorModule;
import org.estafette.training.config.setting.ConfigException;

/**
 * The flags of this JVM. {@code ./estafette} and its child processes read them from
 * conf/jvm.options; a program that uses this as a library starts its JVM itself.
 */
public final class JvmFlags {
  private static final String WHERE =
      "see docs/library.md for how to set them, and org/estafette/jvm.options in the"
          + " estafette-actors jar for the full list";

  private JvmFlags() {}

  /**
   * Checks that this JVM can train.
   *
   * @throws ConfigException naming the flags that are missing
   */
  public static void check() {
    List<String> missing = new ArrayList<>();
    // Agrona, on which Aeron and Akka's remoting depend, uses the internal Unsafe.
    if (!Object.class.getModule().isExported("jdk.internal.misc", JvmFlags.class.getModule())) {
      missing.add("--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED");
    }
    if (!VectorModule.load()) {
      missing.add(VectorModule.EXPORT);
    }
    if (!missing.isEmpty()) {
      throw new ConfigException(
          "this JVM was started without " + String.join(" ", missing) + "; " + WHERE);
    }
  }

  /** Whether the JIT knows which kernels to inline. Without that, training is slower. */
  public static boolean fast() {
    return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .anyMatch(flag -> flag.startsWith("-XX:CompileCommand=inline,org/estafette/kernel/Lanes"));
  }
}
