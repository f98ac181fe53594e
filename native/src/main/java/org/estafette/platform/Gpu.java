package org.estafette.platform;

/**
 * A GPU as the system describes it.
 *
 * @param memory its own, in bytes, or all of a Mac's; 0 if that is unknown
 * @param driver the version of its driver, or of macOS; empty if that is unknown
 * @param architecture NVIDIA's compute capability such as 8.6, or AMD's target such as gfx1100;
 *     otherwise empty
 * @param integrated whether it shares the main memory
 * @param problem why its driver cannot be used, with the remedy; empty if none is known
 */
public record Gpu(
    Vendor vendor,
    String name,
    long memory,
    String driver,
    String architecture,
    boolean integrated,
    String problem) {
  /** Who has made it. */
  public enum Vendor {
    NVIDIA,
    AMD,
    INTEL,
    APPLE
  }

  /** For example "NVIDIA GeForce RTX 4060 (8 GB)", in the binary units that its box has. */
  public String describe() {
    long gigabytes = Math.round(memory / (double) (1L << 30));
    return gigabytes == 0 ? name : name + " (" + gigabytes + " GB)";
  }

  Gpu withProblem(String reason) {
    return new Gpu(vendor, name, memory, driver, architecture, integrated, reason);
  }
}
