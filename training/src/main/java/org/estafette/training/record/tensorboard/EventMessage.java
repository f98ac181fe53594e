package org.estafette.training.record.tensorboard;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * Encodes the part of TensorBoard's protocol buffer {@code Event} that scalars and texts need:
 *
 * <pre>
 * Event   { double wall_time = 1; int64 step = 2; string file_version = 3; Summary summary = 5;
 *           SessionLog session_log = 7 }
 * SessionLog { SessionStatus status = 1 }
 * Summary { repeated Value value = 1 }
 * Value   { string tag = 1; float simple_value = 2; TensorProto tensor = 8;
 *           SummaryMetadata metadata = 9 }
 * TensorProto     { DataType dtype = 1; TensorShapeProto tensor_shape = 2;
 *                   repeated bytes string_val = 8 }
 * SummaryMetadata { PluginData plugin_data = 1; DataClass data_class = 4 }
 * PluginData      { string plugin_name = 1 }
 * </pre>
 */
final class EventMessage {
  private static final int VARINT = 0;
  private static final int FIXED64 = 1;
  private static final int BYTES = 2;
  private static final int FIXED32 = 5;

  /** DT_STRING. */
  private static final int STRINGS = 7;

  /** DATA_CLASS_TENSOR. */
  private static final int TENSOR = 2;

  /** SessionStatus.START. */
  private static final int START = 1;

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  private EventMessage() {}

  /** The first event of a file. */
  static byte[] version(double wallTime) {
    return new EventMessage().fixed64(1, wallTime).bytes(3, utf8("brain.Event:2")).bytes();
  }

  /** Tells that a run starts at this step, which undoes earlier events from that step on. */
  static byte[] start(double wallTime, long step) {
    byte[] session = new EventMessage().varint(1, START).bytes();
    return event(wallTime, step, 7, session);
  }

  private static byte[] event(double wallTime, long step, int field, byte[] content) {
    return new EventMessage().fixed64(1, wallTime).varint(2, step).bytes(field, content).bytes();
  }

  /** Scalars of one step, which is at least 0. {@code wallTime} is in seconds since 1970. */
  static byte[] scalars(double wallTime, long step, Map<String, Double> values) {
    EventMessage summary = new EventMessage();
    values.forEach((tag, value) ->
        summary.bytes(
            1, new EventMessage().bytes(1, utf8(tag)).fixed32(2, value.floatValue()).bytes()));
    return event(wallTime, step, 5, summary.bytes());
  }

  /** A text for the text plugin, with step and time as in {@link #scalars}. */
  static byte[] text(double wallTime, long step, String tag, String markdown) {
    EventMessage plugin = new EventMessage().bytes(1, utf8("text"));
    EventMessage metadata = new EventMessage().bytes(1, plugin.bytes()).varint(4, TENSOR);
    EventMessage scalar =
        new EventMessage().varint(1, STRINGS).bytes(2, new byte[0]).bytes(8, utf8(markdown));
    EventMessage value =
        new EventMessage().bytes(1, utf8(tag)).bytes(8, scalar.bytes()).bytes(9, metadata.bytes());
    return event(wallTime, step, 5, new EventMessage().bytes(1, value.bytes()).bytes());
  }

  private EventMessage fixed64(int field, double value) {
    key(field, FIXED64);
    littleEndian(Double.doubleToRawLongBits(value), 8);
    return this;
  }

  private EventMessage fixed32(int field, float value) {
    key(field, FIXED32);
    littleEndian(Float.floatToRawIntBits(value), 4);
    return this;
  }

  private EventMessage varint(int field, long value) {
    key(field, VARINT);
    variable(value);
    return this;
  }

  private EventMessage bytes(int field, byte[] value) {
    key(field, BYTES);
    variable(value.length);
    out.writeBytes(value);
    return this;
  }

  private byte[] bytes() {
    return out.toByteArray();
  }

  private void key(int field, int type) {
    variable((long) field << 3 | type);
  }

  private void littleEndian(long bits, int bytes) {
    for (int i = 0; i < bytes; i++) {
      out.write((int) (bits >>> 8 * i));
    }
  }

  private void variable(long value) {
    long rest = value;
    while ((rest & ~0x7FL) != 0) {
      out.write((int) (rest & 0x7F | 0x80));
      rest >>>= 7;
    }
    out.write((int) rest);
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
