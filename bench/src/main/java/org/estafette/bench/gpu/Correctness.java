package org.estafette.bench.gpu;

import java.util.List;
import java.util.stream.Stream;
import org.estafette.device.ComputePrecision;
import org.estafette.device.CpuDevice;
import org.estafette.device.Device;
import org.estafette.kernel.GemmProviders;
import org.estafette.kernel.RowKernels;

/** Compares a device with the scalar CPU implementation. */
final class Correctness {
  private static final int CURVE_STEPS = 12;

  private final Device device;
  private final double allowed;
  private final Device reference = new CpuDevice(GemmProviders.get(), RowKernels.scalar());

  /**
   * @param device the device to check
   * @param precision its precision, which determines the allowed difference
   */
  public Correctness(Device device, ComputePrecision precision) {
    this.device = device;
    this.allowed = precision == ComputePrecision.FLOAT32 ? 1e-4 : 2e-2;
  }

  List<Agreement> operations(long seed) {
    return compare(operationCases(seed));
  }

  private static Stream<Case> operationCases(long seed) {
    return Stream.of(
            OpCases.all(seed), ImageCases.all(seed), DecoderCases.all(seed), FrozenCases.all(seed))
        .flatMap(List::stream);
  }

  /** Compares the compression kernels bit for bit. */
  public List<Agreement> codecs(long seed) {
    return CodecCases.compare(device, seed, 1, 257, 29_999);
  }

  /** Compares the compression kernels on a vector that the device processes in several pieces. */
  List<Agreement> codecsInPieces(long seed) {
    return CodecCases.compare(device, seed, CodecCases.LONG);
  }

  List<Agreement> models(long seed) {
    return compare(ModelCases.all(seed).stream());
  }

  private List<Agreement> compare(Stream<Case> cases) {
    return cases.map(c -> c.compare(device, reference, allowed(c))).toList();
  }

  private double allowed(Case c) {
    return c.discontinuous() && allowed > 1e-3 ? Case.ALLOWED_IF_DISCONTINUOUS : allowed;
  }

  List<String> unrepeatable(long seed) {
    return Stream.concat(operationCases(seed), ModelCases.all(seed).stream())
        .filter(c -> !c.isDeterministic(device))
        .map(Case::name)
        .toList();
  }

  /** Compares the losses of short training runs, one per optimizer. */
  List<Agreement> curves() {
    return Stream.of(Curve.ADAMW, Curve.MUON)
        .map(optimizer ->
            Agreement.of(
                "losses of %d steps with %s"
                    .formatted(CURVE_STEPS, optimizer.getClass().getSimpleName()),
                Curve.train(device, optimizer, CURVE_STEPS),
                Curve.train(reference, optimizer, CURVE_STEPS),
                allowed))
        .toList();
  }
}
