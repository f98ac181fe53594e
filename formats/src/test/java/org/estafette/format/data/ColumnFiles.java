package org.estafette.format.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.flatbuffers.FlatBufferBuilder;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import org.apache.arrow.flatbuf.Buffer;
import org.apache.arrow.flatbuf.Field;
import org.apache.arrow.flatbuf.FieldNode;
import org.apache.arrow.flatbuf.Message;
import org.apache.arrow.flatbuf.MessageHeader;
import org.apache.arrow.flatbuf.MetadataVersion;
import org.apache.arrow.flatbuf.RecordBatch;
import org.apache.arrow.flatbuf.Schema;
import org.apache.arrow.flatbuf.Type;
import org.apache.arrow.flatbuf.Utf8;

/** The plainest Parquet and Arrow files with a column "text". Our libraries only read them. */
public final class ColumnFiles {
  private ColumnFiles() {}

  /** One uncompressed page of a required column. */
  public static byte[] parquet(List<String> texts) {
    ByteArrayOutputStream values = new ByteArrayOutputStream();
    for (String text : texts) {
      values.writeBytes(littleEndian(text.getBytes(UTF_8).length));
      values.writeBytes(text.getBytes(UTF_8));
    }
    int rows = texts.size();
    Thrift page = new Thrift().int32(1, 0).int32(1, values.size()).int32(1, values.size());
    page.struct(2).int32(1, rows).int32(1, 0).int32(1, 3).int32(1, 3).end().end();
    int chunk = page.bytes.size() + values.size();

    Thrift footer = new Thrift().int32(1, 1).list(1, 2, Thrift.STRUCT);
    footer.text(4, "schema").int32(1, 1).end();
    footer.int32(1, 6).int32(2, 0).text(1, "text").int32(2, 0).end();
    footer.int64(1, rows).list(1, 1, Thrift.STRUCT).list(1, 1, Thrift.STRUCT);
    footer.int64(2, 4).struct(1).int32(1, 6).list(1, 1, Thrift.INT32).number(0);
    footer.list(1, 1, Thrift.TEXT).text("text").int32(1, 0);
    footer.int64(1, rows).int64(1, chunk).int64(1, chunk).int64(2, 4).end().end();
    footer.int64(1, chunk).int64(1, rows).end().end();

    ByteArrayOutputStream file = new ByteArrayOutputStream();
    file.writeBytes("PAR1".getBytes(UTF_8));
    file.writeBytes(page.bytes.toByteArray());
    file.writeBytes(values.toByteArray());
    file.writeBytes(footer.bytes.toByteArray());
    file.writeBytes(littleEndian(footer.bytes.size()));
    file.writeBytes("PAR1".getBytes(UTF_8));
    return file.toByteArray();
  }

  /** Thrift's compact protocol, in which a field's number is given as the step from the last. */
  private static final class Thrift {
    static final int INT32 = 5;
    static final int INT64 = 6;
    static final int TEXT = 8;
    static final int LIST = 9;
    static final int STRUCT = 12;

    final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    Thrift int32(int step, int value) {
      return nibbles(step, INT32).number(2L * value);
    }

    Thrift int64(int step, long value) {
      return nibbles(step, INT64).number(2 * value);
    }

    Thrift text(int step, String text) {
      return nibbles(step, TEXT).text(text);
    }

    Thrift text(String text) {
      number(text.length()).bytes.writeBytes(text.getBytes(UTF_8));
      return this;
    }

    Thrift list(int step, int size, int type) {
      return nibbles(step, LIST).nibbles(size, type);
    }

    Thrift struct(int step) {
      return nibbles(step, STRUCT);
    }

    Thrift end() {
      return nibbles(0, 0);
    }

    Thrift number(long value) {
      long rest = value;
      for (; rest >= 0x80; rest >>= 7) {
        bytes.write((int) rest & 0x7F | 0x80);
      }
      bytes.write((int) rest);
      return this;
    }

    private Thrift nibbles(int high, int low) {
      bytes.write(high << 4 | low);
      return this;
    }
  }

  /** A stream of one batch. */
  static byte[] arrow(List<String> texts) {
    FlatBufferBuilder schema = new FlatBufferBuilder();
    int name = schema.createString("text");
    Utf8.startUtf8(schema);
    int type = Utf8.endUtf8(schema);
    int children = Field.createChildrenVector(schema, new int[0]);
    int field = Field.createField(schema, name, true, Type.Utf8, type, 0, children, 0);
    int fields = Schema.createFieldsVector(schema, new int[] {field});
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    message(
        file,
        schema,
        MessageHeader.Schema,
        Schema.createSchema(schema, (short) 0, fields, 0, 0),
        0);

    ByteArrayOutputStream body = new ByteArrayOutputStream();
    body.writeBytes(littleEndian(0));
    int end = 0;
    for (String text : texts) {
      end += text.getBytes(UTF_8).length;
      body.writeBytes(littleEndian(end));
    }
    int offsets = pad(body);
    texts.forEach(text -> body.writeBytes(text.getBytes(UTF_8)));
    int length = pad(body);

    FlatBufferBuilder batch = new FlatBufferBuilder();
    RecordBatch.startNodesVector(batch, 1);
    FieldNode.createFieldNode(batch, texts.size(), 0);
    int nodes = batch.endVector();
    // A vector is built from its end.
    RecordBatch.startBuffersVector(batch, 3);
    Buffer.createBuffer(batch, offsets, end);
    Buffer.createBuffer(batch, 0, offsets);
    Buffer.createBuffer(batch, 0, 0);
    int header = RecordBatch.createRecordBatch(batch, texts.size(), nodes, batch.endVector(), 0);
    message(file, batch, MessageHeader.RecordBatch, header, length);
    file.writeBytes(body.toByteArray());
    file.writeBytes(littleEndian(-1));
    file.writeBytes(littleEndian(0));
    return file.toByteArray();
  }

  private static void message(
      ByteArrayOutputStream file, FlatBufferBuilder built, byte kind, int header, int body) {
    built.finish(Message.createMessage(built, MetadataVersion.V5, kind, header, body, 0));
    ByteArrayOutputStream message = new ByteArrayOutputStream();
    message.writeBytes(built.sizedByteArray());
    file.writeBytes(littleEndian(-1));
    file.writeBytes(littleEndian(pad(message)));
    file.writeBytes(message.toByteArray());
  }

  private static int pad(ByteArrayOutputStream bytes) {
    bytes.writeBytes(new byte[Math.floorMod(-bytes.size(), 8)]);
    return bytes.size();
  }

  private static byte[] littleEndian(int value) {
    return ByteBuffer.allocate(4).order(ByteOrder.LITTLE_ENDIAN).putInt(value).array();
  }
}
