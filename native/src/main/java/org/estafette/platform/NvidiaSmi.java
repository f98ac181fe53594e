package org.estafette.platform;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Asks NVIDIA's tool for the cards that {@code CUDA_VISIBLE_DEVICES} leaves to this process. */
record NvidiaSmi(Tools tools, Path program, Duration timeout) {
  private static final int NO_DEVICES = 6;

  private record Card(Gpu gpu, String uuid) {}

  /** A card of which nothing is known but that it cannot be used. */
  static Gpu unusable(String problem) {
    return new Gpu(Gpu.Vendor.NVIDIA, "NVIDIA GPU", 0, "", "", false, problem);
  }

  /**
   * @param onBus whether the system is known to have a card
   */
  List<Gpu> gpus(boolean onBus) {
    Tools.Output output = ask("compute_cap");
    if (output.status() > 0 && output.text().contains("compute_cap")) {
      output = ask("index"); // Drivers before 510 lack the field.
    }
    // With one broken card among several it fails, and still lists the others.
    List<Card> cards = output.lines().stream().flatMap(line -> card(line).stream()).toList();
    if (!cards.isEmpty()) {
      return visible(cards);
    }
    if (!onBus && (output.status() == NO_DEVICES || output.status() == 0)) {
      return List.of();
    }
    String seen = output.lines().isEmpty() ? output.lastLine() : output.lines().getFirst();
    return List.of(
        unusable(
            "nvidia-smi fails (" + seen + "); restart the machine, or install the driver again"));
  }

  private Tools.Output ask(String third) {
    return tools.run(
        timeout,
        List.of(
            program.toString(),
            "--query-gpu=name,driver_version," + third + ",memory.total,uuid",
            "--format=csv,noheader,nounits"));
  }

  private static Optional<Card> card(String line) {
    String[] fields = line.split("\\s*,\\s*", -1);
    if (fields.length < 4 || !fields[1].matches("\\d+(\\.\\d+)+")) {
      return Optional.empty();
    }
    String capability = fields[2].matches("\\d+\\.\\d+") ? fields[2] : "";
    String megabytes = fields[3].replace(" MiB", "");
    long memory = megabytes.matches("\\d{1,9}") ? Long.parseLong(megabytes) << 20 : 0;
    // Those that share the main memory, such as the GB10, answer [N/A].
    boolean integrated = fields[3].equals("[N/A]");
    return Optional.of(
        new Card(
            new Gpu(Gpu.Vendor.NVIDIA, fields[0], memory, fields[1], capability, integrated, ""),
            fields.length > 4 ? fields[4] : ""));
  }

  /** CUDA may number unequal cards in another order, unless CUDA_DEVICE_ORDER is PCI_BUS_ID. */
  private List<Gpu> visible(List<Card> cards) {
    String listed = tools.variable("CUDA_VISIBLE_DEVICES").orElse("");
    if (listed.isEmpty() || listed.startsWith("MIG-")) {
      return cards.stream().map(Card::gpu).toList();
    }
    List<Gpu> visible = new ArrayList<>();
    for (String name : listed.split("\\s*,\\s*", -1)) {
      Optional<Card> named =
          name.matches("\\d{1,4}")
              ? cards.stream().skip(Integer.parseInt(name)).findFirst()
              : cards.stream().filter(c -> !name.isEmpty() && c.uuid.startsWith(name)).findFirst();
      if (named.isEmpty()) {
        break; // CUDA ignores all that follows an invalid name.
      }
      visible.add(named.get().gpu());
    }
    return visible;
  }
}
