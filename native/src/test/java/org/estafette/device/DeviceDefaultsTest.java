package org.estafette.device;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.estafette.kernel.WeightFormat;
import org.estafette.memory.StoredMatrix;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a user's device inherits if it implements only the required methods. */
class DeviceDefaultsTest {
  private final Device device = withDefaults(Devices.open("cpu"));
  private final List<DeviceArena> arenas = new ArrayList<>();

  /** A device that computes on the given one, but uses the interface's default methods. */
  static Device withDefaults(Device device) {
    InvocationHandler defaults =
        (proxy, method, arguments) ->
            // Its default only refuses, for devices that were written before there were decoders.
            method.isDefault() && !method.getName().equals("decoder")
                ? InvocationHandler.invokeDefault(proxy, method, arguments)
                : method.invoke(device, arguments);
    return (Device)
        Proxy.newProxyInstance(
            Device.class.getClassLoader(), new Class<?>[] {Device.class}, defaults);
  }

  @AfterEach
  void free() {
    arenas.forEach(DeviceArena::close);
  }

  @Test
  void aProductOfBlocksShouldLeaveTheirNeighboursAlone() {
    DeviceVector a = vector(1, 2, 3, 99, 4, 5, 6);
    DeviceVector c = vector(100, 99, 200);
    device.multiplyBlocks(false, false, 2, 1, 3, a, 4, vector(1, 99, 0, 99, 2), 2, true, c, 2);
    assertThat(read(c)).containsExactly(107, 99, 216);

    DeviceVector d = vector(-1, 99, -1, 99, -1);
    device.multiplyBlocks(true, true, 3, 1, 2, a, 4, vector(1, 10), 3, false, d, 2);
    assertThat(read(d)).containsExactly(41, 99, 52, 99, 63);
  }

  @Test
  void aFrozenMatrixShouldStackItsParts() {
    try (FrozenMatrix matrix = device.freeze(List.of(stored(1, 2, 3, 4), stored(5, 6)))) {
      DeviceVector out = vector(0, 0, 0);
      matrix.multiply(true, 1, vector(1, 10), false, out);
      assertThat(read(out)).containsExactly(21, 43, 65);

      DeviceVector in = vector(1000, 2000);
      matrix.multiply(false, 1, vector(1, 10, 100), true, in);
      assertThat(read(in)).containsExactly(1531, 2642);

      DeviceVector indices = vector(0, 0);
      device.upload(new int[] {2, 0}, 0, 2, indices);
      DeviceVector rows = vector(0, 0, 0, 0);
      matrix.lookup(rows, indices, 2);
      assertThat(read(rows)).containsExactly(5, 6, 1, 2);
    }
  }

  @Test
  void pagedAttentionShouldSeeTheNamedRowsWithinItsWindow() {
    InvocationHandler defaults =
        (proxy, method, arguments) ->
            method.isDefault()
                ? InvocationHandler.invokeDefault(proxy, method, arguments)
                : method.invoke(device.decoder(), arguments);
    DecoderOps ops =
        (DecoderOps)
            Proxy.newProxyInstance(
                Device.class.getClassLoader(), new Class<?>[] {DecoderOps.class}, defaults);
    DeviceVector places = vector(0, 0, 0, 0);
    device.upload(new int[] {0, 1, 3, 0}, 0, 4, places);
    DeviceVector out = vector(99, 99);
    ops.attendPaged(
        out,
        vector(0, 0, 0, 1, 0, 0),
        vector(1, 2, 3, 1),
        vector(2, 4, 8, 16),
        places,
        new int[] {0, 1},
        new int[] {0, 3},
        vector(new float[9]),
        new AttentionShape(1, 1, 1, 1, 1, 2));
    assertThat(read(out)).containsExactly(99, 9);
  }

  /** A matrix of two columns. */
  private static StoredMatrix stored(float... values) {
    return new StoredMatrix(
        Arena.ofAuto().allocateFrom(ValueLayout.JAVA_FLOAT, values),
        values.length / 2,
        2,
        WeightFormat.FLOAT32);
  }

  private DeviceVector vector(float... values) {
    DeviceArena arena = device.allocate("test", values.length);
    arenas.add(arena);
    device.upload(values, 0, values.length, arena.all());
    return arena.all();
  }

  private float[] read(DeviceVector vector) {
    float[] values = new float[(int) vector.length()];
    device.download(vector, values, values.length);
    return values;
  }
}
