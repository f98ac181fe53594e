package org.estafette.algorithm.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceVector;
import org.estafette.device.Devices;
import org.junit.jupiter.api.Test;

class ModelWorkspaceTest {
  private final Allocations allocations = new Allocations(Devices.open("cpu"), 1000);

  private ModelWorkspace<DeviceVector> newWorkspace(long elements) {
    return new ModelWorkspace<>(
        allocations.device(), "work of a test", elements, memory -> memory.slice(0, elements));
  }

  @Test
  void shouldAllocateOnFirstUseAndReleaseOnClose() {
    try (ModelWorkspace<DeviceVector> newWorkspace = newWorkspace(100)) {
      assertThat(allocations.elements()).isEmpty();
      DeviceVector first = newWorkspace.get();
      assertThat(first.length()).isEqualTo(100);
      assertThat(newWorkspace.get()).isSameAs(first);
      assertThat(allocations.elements()).containsExactly(100L);
      assertThat(allocations.purposes()).containsExactly("work of a test");
    }
    assertThat(allocations.open()).isZero();
  }

  @Test
  void shouldUseProvidedMemoryWithoutReleasingIt() {
    try (DeviceArena arena = allocations.device().allocate("given", 200)) {
      ModelWorkspace<DeviceVector> newWorkspace = newWorkspace(100);
      newWorkspace.workIn(arena.all().slice(32, 168));
      assertThat(newWorkspace.get()).isEqualTo(arena.all().slice(32, 100));
      newWorkspace.close();
      assertThat(allocations.elements()).containsExactly(200L);
      assertThat(allocations.open()).isOne();
    }
  }

  @Test
  void shouldRefuseMemoryThatIsTooShortOrNotAligned() {
    try (ModelWorkspace<DeviceVector> newWorkspace = newWorkspace(100)) {
      assertThatThrownBy(() -> newWorkspace.workIn(new DeviceVector(0x1000, 99)))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessage(
              "work of a test: memory of 99 elements at address 0x1000"
                  + " (expected at least elements()=100 at a multiple of 64)");
      assertThatThrownBy(() -> newWorkspace.workIn(new DeviceVector(0x1010, 200)))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("memory of 200 elements at address 0x1010");
      newWorkspace.workIn(new DeviceVector(0x1000, 100));
    }
  }

  @Test
  void shouldRefuseMemoryASecondTimeAfterFirstUseAndAfterClose() {
    DeviceVector memory = new DeviceVector(0x1000, 100);
    ModelWorkspace<DeviceVector> given = newWorkspace(100);
    given.workIn(memory);
    assertThatThrownBy(() -> given.workIn(memory))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage(
            "work of a test: memory was given to a model that already has memory"
                + " (expected once, before its first loss; create one model per trainer)");
    ModelWorkspace<DeviceVector> used = newWorkspace(100);
    used.get();
    assertThatThrownBy(() -> used.workIn(memory))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("to a model that has allocated its own");
    used.close();
    assertThatThrownBy(() -> used.workIn(memory))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("to a model that is closed");
    assertThatThrownBy(used::get)
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("work of a test: the model is closed (expected no more losses)");
  }

  @Test
  void shouldReleaseItsMemoryIfSlicingFails() {
    ModelWorkspace<DeviceVector> newWorkspace =
        new ModelWorkspace<>(allocations.device(), "work", 10, memory -> memory.slice(0, 11));
    assertThatThrownBy(newWorkspace::get).isInstanceOf(IllegalArgumentException.class);
    assertThat(allocations.open()).isZero();
  }
}
