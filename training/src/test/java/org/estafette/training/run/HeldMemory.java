package org.estafette.training.run;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.memory.Float32Vector;

/** Finds the vectors and arenas that an object holds, by following its fields. */
final class HeldMemory {
  private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Predicate<Object> skipped;

  /** From start to end address. */
  private final TreeMap<Long, Long> blocks = new TreeMap<>();

  private HeldMemory(Predicate<Object> skipped) {
    this.skipped = skipped;
  }

  /** The bytes that the roots reach without passing a device or a skipped object. */
  static long bytes(List<Object> roots, Predicate<Object> skipped) {
    HeldMemory memory = new HeldMemory(skipped);
    roots.forEach(memory::visit);
    long bytes = 0;
    long end = 0;
    for (Map.Entry<Long, Long> block : memory.blocks.entrySet()) {
      bytes += Math.max(0, block.getValue() - Math.max(end, block.getKey()));
      end = Math.max(end, block.getValue());
    }
    return bytes;
  }

  private void visit(Object o) {
    if (o == null || o instanceof Device || skipped.test(o) || !seen.add(o)) {
      return;
    }
    switch (o) {
      case Float32Vector v -> add(v.address(), v.length());
      case DeviceArena a -> add(a.all().address(), a.all().length());
      case Collection<?> c -> c.forEach(this::visit);
      case Map<?, ?> m -> m.values().forEach(this::visit);
      case Object[] array -> Arrays.stream(array).forEach(this::visit);
      default -> fields(o).forEach(field -> visit(value(field, o)));
    }
  }

  private void add(long address, long elements) {
    blocks.merge(address, address + Float.BYTES * elements, Math::max);
  }

  /** The value of a private field. */
  static Object field(Object of, String name) {
    return value(
        fields(of).stream().filter(f -> f.getName().equals(name)).findFirst().orElseThrow(), of);
  }

  private static List<Field> fields(Object of) {
    List<Field> fields = new ArrayList<>();
    for (Class<?> c = of.getClass();
        c.getName().startsWith("org.estafette.");
        c = c.getSuperclass()) {
      Arrays.stream(c.getDeclaredFields())
          .filter(f -> !Modifier.isStatic(f.getModifiers()) && !f.getType().isPrimitive())
          .forEach(fields::add);
    }
    return fields;
  }

  private static Object value(Field field, Object of) {
    try {
      field.setAccessible(true);
      return field.get(of);
    } catch (IllegalAccessException e) {
      throw new LinkageError(field + " cannot be read", e);
    }
  }
}
