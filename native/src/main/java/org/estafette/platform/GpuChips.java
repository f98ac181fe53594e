package org.estafette.platform;

import java.util.Set;

/** What the PCI numbers of AMD's and Intel's GPUs say about them. */
final class GpuChips {
  static final int NVIDIA = 0x10de;
  static final int AMD = 0x1002;
  static final int INTEL = 0x8086;

  private static final Set<String> AMD_INTEGRATED =
      Set.of("gfx902", "gfx909", "gfx90c", "gfx1033", "gfx1035", "gfx1036", "gfx1037", "gfx1103");

  private GpuChips() {}

  /**
   * @param target as the driver names it; empty if it does not
   */
  static Gpu amd(
      int device, String name, long memory, String driver, String target, String problem) {
    String known = target.isEmpty() ? amdTarget(device) : target;
    // Integrated graphics set a little of the main memory aside, and a server's VGA chip has less.
    boolean integrated =
        known.isEmpty()
            ? memory <= 2L << 30 || name.matches(".*(Graphics|\\d{3}M)")
            : AMD_INTEGRATED.contains(known) || known.startsWith("gfx115");
    String shown = name.isEmpty() ? ("AMD GPU " + known).strip() : name;
    return new Gpu(Gpu.Vendor.AMD, shown, memory, driver, known, integrated, problem);
  }

  /** Windows does not tell the target, and Linux only with the driver for computing. */
  private static String amdTarget(int device) {
    return switch (device) {
      case 0x73a1, 0x73a3, 0x73a5, 0x73af, 0x73bf -> "gfx1030"; // RX 6800 to 6950
      case 0x73df -> "gfx1031"; // RX 6700 and 6750
      case 0x73e3, 0x73ef, 0x73ff -> "gfx1032"; // RX 6600 and 6650
      case 0x7448, 0x7449, 0x744a, 0x744b, 0x744c, 0x745e -> "gfx1100"; // RX 7900
      case 0x7470, 0x747e -> "gfx1101"; // RX 7700 and 7800
      case 0x7480, 0x7483, 0x7489, 0x7499 -> "gfx1102"; // RX 7600
      case 0x1586 -> "gfx1151"; // Ryzen AI Max
      case 0x7590 -> "gfx1200"; // RX 9060
      case 0x7550, 0x7551 -> "gfx1201"; // RX 9070
      default -> "";
    };
  }

  /** Integrated graphics are called Arc too, so only the number tells the cards from them. */
  static Gpu intel(int device, String name, long memory, String driver) {
    int series = device >> 8;
    boolean card = series == 0x56 || series == 0xe2 || device >> 4 == 0x0bd; // Arc A and B, Max
    String shown = !name.isEmpty() ? name : card ? "Intel Arc GPU" : "Intel graphics";
    return new Gpu(Gpu.Vendor.INTEL, shown, memory, driver, "", !card, "");
  }
}
