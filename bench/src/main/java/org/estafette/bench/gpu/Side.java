package org.estafette.bench.gpu;

import java.util.ArrayList;
import java.util.List;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceVector;

/** One of the two devices in a comparison, with the vectors and results of one case. */
final class Side implements AutoCloseable {
  final Device device;
  private final List<DeviceArena> arenas = new ArrayList<>();
  private final List<float[]> results = new ArrayList<>();

  Side(Device device) {
    this.device = device;
  }

  DeviceVector of(float[] numbers) {
    DeviceVector v = allocate(numbers.length);
    device.upload(numbers, 0, numbers.length, v);
    return v;
  }

  DeviceVector of(int[] numbers) {
    DeviceVector v = allocate(numbers.length);
    device.upload(numbers, 0, numbers.length, v);
    return v;
  }

  /** A vector of NaN, for results that the operation must write completely. */
  DeviceVector empty(long length) {
    DeviceVector v = allocate(length);
    device.fill(v, Float.NaN);
    return v;
  }

  private DeviceVector allocate(long length) {
    DeviceArena arena = device.allocate("a case", length);
    arenas.add(arena);
    return arena.all();
  }

  void result(DeviceVector v) {
    float[] numbers = new float[(int) v.length()];
    device.download(v, numbers, numbers.length);
    results.add(numbers);
  }

  void result(double number) {
    results.add(new float[] {(float) number});
  }

  List<float[]> results() {
    return results;
  }

  @Override
  public void close() {
    arenas.forEach(DeviceArena::close);
  }
}
