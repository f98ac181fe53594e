package org.estafette.device;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class Bfloat16StorageTest {
  private final Device cpu = Devices.open("cpu");

  @Test
  void theCpuShouldKeepRoundedFloatsInHalfTheElements() {
    assertRoundTrip(cpu);
  }

  @Test
  void aDeviceWithoutKernelsForItShouldDoTheSame() {
    assertRoundTrip(DeviceDefaultsTest.withDefaults(cpu));
  }

  private static void assertRoundTrip(Device device) {
    int n = 40_001;
    float[] values = new float[n];
    float[] expected = new float[n];
    for (int i = 0; i < n; i++) {
      // Integers below 256 are exact in bfloat16.
      expected[i] = i % 251 - 100;
      values[i] = expected[i] * 0.9995f;
    }
    try (DeviceArena wide = device.allocate("floats", n);
        DeviceArena narrow = device.allocate("pairs", n / 2 + 1)) {
      device.upload(values, 0, n, wide.all());
      device.toBfloat16(wide.all(), narrow.all(), n);
      device.fill(wide.all(), Float.NaN);
      device.fromBfloat16(narrow.all(), wide.all(), n);
      device.download(wide.all(), values, n);
    }
    assertThat(values).isEqualTo(expected);
  }
}
