package org.estafette.algorithm.model;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceMemoryException;
import org.estafette.device.DeviceVector;

/** Records the allocations on a device, and refuses those above a limit. */
public final class Allocations {
  private final Device device;
  private final long limit;
  private final List<String> purposes = new ArrayList<>();
  private final List<Long> elements = new ArrayList<>();
  private int open;

  /** Simulates a device on which no more than {@code limit} elements are allocated at once. */
  public Allocations(Device device, long limit) {
    this.device = device;
    this.limit = limit;
  }

  /** The device, wrapped so that allocations are recorded. */
  public Device device() {
    return (Device)
        Proxy.newProxyInstance(
            Device.class.getClassLoader(),
            new Class<?>[] {Device.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("allocate")) {
                return allocate((String) arguments[0], (Long) arguments[1]);
              }
              try {
                return method.invoke(device, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  private DeviceArena allocate(String purpose, long count) {
    purposes.add(purpose);
    elements.add(count);
    if (count > limit) {
      throw new DeviceMemoryException(
          "%s needs %d elements (expected <= %d)".formatted(purpose, count, limit));
    }
    DeviceArena arena = device.allocate(purpose, count);
    open++;
    return new DeviceArena() {
      private boolean closed;

      @Override
      public DeviceVector all() {
        return arena.all();
      }

      @Override
      public void close() {
        open -= closed ? 0 : 1;
        closed = true;
        arena.close();
      }
    };
  }

  /** The purpose of each allocation. */
  public List<String> purposes() {
    return purposes;
  }

  /** The requested sizes. */
  public List<Long> elements() {
    return elements;
  }

  /** Arenas that were not released. */
  public int open() {
    return open;
  }
}
