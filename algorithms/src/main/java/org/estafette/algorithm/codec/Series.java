package org.estafette.algorithm.codec;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.PackedVector;
import org.jspecify.annotations.Nullable;

/**
 * Several encoded differences in one answer, for a worker that has missed some answers and adds
 * them in order. Each entry has the length of its encoding's name, that name, its own length, and
 * its bytes.
 */
public final class Series {
  /** Only for a worker whose pull offers to read it. */
  public static final Encoding ENCODING = new Encoding("series", 1);

  private static final int MOST_NAME_BYTES = Byte.MAX_VALUE;

  private Series() {}

  /** The bytes that a difference takes in a series. */
  public static long bytes(EncodedVector.Payload difference) {
    return 1 + name(difference).length + Long.BYTES + difference.bytes();
  }

  private static byte[] name(EncodedVector.Payload difference) {
    return difference.encoding().toString().getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Writes a series.
   *
   * @param memory taken over; it must have room
   */
  public static EncodedVector.Payload of(
      List<EncodedVector.Payload> differences, Lease memory, long base) {
    MemorySegment to = ((Float32Vector) memory.vector()).segment();
    long at = 0;
    for (EncodedVector.Payload difference : differences) {
      byte[] name = name(difference);
      to.set(ValueLayout.JAVA_BYTE, at, (byte) name.length);
      MemorySegment.copy(name, 0, to, ValueLayout.JAVA_BYTE, at + 1, name.length);
      to.set(ValueLayout.JAVA_LONG_UNALIGNED, at + 1 + name.length, difference.bytes());
      at += bytes(difference);
      to.asSlice(at - difference.bytes()).copyFrom(difference.segment());
    }
    return new EncodedVector.Payload(ENCODING, memory, at, base);
  }

  /**
   * Reads a series.
   *
   * @param view reads one difference; null if it cannot
   * @throws IllegalArgumentException if it is damaged; a wrong length may throw {@link
   *     IndexOutOfBoundsException} instead
   */
  static List<PackedVector> read(
      MemorySegment from, BiFunction<Encoding, MemorySegment, @Nullable PackedVector> view) {
    List<PackedVector> terms = new ArrayList<>();
    long at = 0;
    do {
      int length = from.get(ValueLayout.JAVA_BYTE, at) & MOST_NAME_BYTES;
      String name =
          new String(
              from.asSlice(at + 1, length).toArray(ValueLayout.JAVA_BYTE), StandardCharsets.UTF_8);
      long bytes = from.get(ValueLayout.JAVA_LONG_UNALIGNED, at + 1 + length);
      at += 1 + length + Long.BYTES;
      MemorySegment difference = from.asSlice(at, bytes);
      terms.add(
          Encoding.parse(name)
              .map(encoding -> view.apply(encoding, difference))
              .orElseThrow(() ->
                  new IllegalArgumentException("a part is " + name + " (expected a quantizer)")));
      at += bytes;
    } while (at < from.byteSize());
    return terms;
  }
}
