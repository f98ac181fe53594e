package org.estafette.training.wire;

import java.lang.foreign.MemorySegment;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.BiConsumer;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.DirectShare;
import org.estafette.algorithm.ExchangeTag;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Level;
import org.estafette.algorithm.MergedPush;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.NeighbourShare;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.PushFormat;
import org.estafette.algorithm.PushPart;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.codec.Encoding;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.memory.Coverage;
import org.estafette.memory.CoverageBytes;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads the head of an update: the {@link Protocol#VERSION}, kind, header, and the
 * fields of that kind, with the codec if the tensor is encoded. A byte before each optional part
 * says whether it is there. Little endian, at most {@link #MAX_BYTES} long; texts are truncated to
 * {@link #MAX_TEXT} bytes.
 */
public final class UpdateCodec {
  public static final int MAX_BYTES = 1024;

  private static final int MAX_TEXT = 256;
  private static final int MAX_IN_PLACE_OF_TENSOR = 1 << 16;
  private static final byte PUSH = 1;
  private static final byte MODEL = 2;
  private static final byte NEIGHBOUR_MODEL = 3;
  private static final byte NEIGHBOUR_SHARE = 4;
  private static final byte DIRECT_SHARE = 5;
  private static final byte OUTLINED_PUSH = 6;
  private static final byte NAMED_SUMS = 7;
  private static final byte WELCOME = 0;
  private static final byte APPLIED = 1;
  private static final byte REFUSED = 2;

  private UpdateCodec() {}

  /**
   * Writes the head of {@code update}.
   *
   * @throws IllegalArgumentException for a merged push, which is never sent
   */
  public static byte[] write(Update update) {
    ByteBuffer b = ByteBuffer.allocate(MAX_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    b.put(Protocol.VERSION);
    switch (update) {
      case PseudoGradient push -> {
        b.put(push.outline() == null ? PUSH : OUTLINED_PUSH);
        header(b, push.header());
        report(b, push.report());
        EncodedVector.Payload encoded = EncodedVector.payload(push.delta());
        if (push.outline() == null) {
          optional(b, encoded == null ? null : encoded.encoding(), UpdateCodec::encoding);
        }
      }
      case GlobalModel model -> {
        b.put(model.sums() == null ? MODEL : NAMED_SUMS);
        header(b, model.header());
        b.putLong(model.answers());
        outcome(b, model.outcome());
        optional(b, model.assignment(), UpdateCodec::assignment);
        if (model.sums() != null) {
          b.putLong(model.base());
        } else {
          optional(
              b,
              EncodedVector.payload(model.parameters()),
              (to, encoded) -> {
                encoding(to, encoded.encoding());
                to.putLong(encoded.base());
              });
        }
      }
      case NeighbourModel model -> {
        b.put(NEIGHBOUR_MODEL);
        header(b, model.header());
        tag(b, model.tag());
      }
      case NeighbourShare share -> {
        b.put(NEIGHBOUR_SHARE);
        header(b, share.header());
        tag(b, share.tag());
      }
      case DirectShare share -> {
        b.put(DIRECT_SHARE);
        header(b, share.header());
      }
      case MergedPush merged ->
          throw new IllegalArgumentException(
              "a merged push of " + merged.members().size() + " cannot be sent");
    }
    return Arrays.copyOf(b.array(), b.position());
  }

  public static Lease payload(Update update) {
    return switch (update) {
      case PseudoGradient push -> push.delta();
      case GlobalModel model -> model.parameters();
      case NeighbourModel model -> model.parameters();
      case NeighbourShare share -> share.values();
      case DirectShare share -> share.bytes();
      case MergedPush merged ->
          throw new IllegalArgumentException(
              "a merged push of " + merged.members().size() + " cannot be sent");
    };
  }

  /** An update and the encoding of its tensor, which is null if the head names none. */
  public record Read(Update update, @Nullable Encoding encoding) {}

  /**
   * Reads an update. It owns {@code payload} only if this method returns normally.
   *
   * @throws UnreadableUpdateException if the head has another version, is truncated or has invalid
   *     values
   */
  public static Read read(ByteBuffer head, Lease payload) throws UnreadableUpdateException {
    ByteBuffer b = head.slice().order(ByteOrder.LITTLE_ENDIAN);
    try {
      byte version = b.get();
      if (version != Protocol.VERSION) {
        throw new UnreadableUpdateException(
            "update head version=" + version + " (expected " + Protocol.VERSION + ")");
      }
      byte kind = b.get();
      Header header = header(b);
      return switch (kind) {
        case PUSH -> {
          PseudoGradient push = new PseudoGradient(header, payload, report(b));
          yield new Read(push, follows(b) ? encoding(b) : null);
        }
        case OUTLINED_PUSH ->
            new Read(
                new PseudoGradient(
                    header, payload, report(b), InPlaceOfTensor.outline(start(payload))),
                null);
        case NAMED_SUMS ->
            new Read(
                new GlobalModel(
                    header,
                    payload,
                    b.getLong(),
                    outcome(b),
                    follows(b) ? assignment(b) : null,
                    b.getLong(),
                    InPlaceOfTensor.sums(start(payload))),
                null);
        case MODEL -> {
          long answers = b.getLong();
          Outcome outcome = outcome(b);
          Assignment assignment = follows(b) ? assignment(b) : null;
          Encoding encoding = follows(b) ? encoding(b) : null;
          long base = encoding == null ? 0 : b.getLong();
          yield new Read(
              new GlobalModel(header, payload, answers, outcome, assignment, base), encoding);
        }
        case NEIGHBOUR_MODEL -> new Read(new NeighbourModel(header, tag(b), payload), null);
        case NEIGHBOUR_SHARE -> new Read(new NeighbourShare(header, tag(b), payload), null);
        case DIRECT_SHARE -> new Read(new DirectShare(header, payload), null);
        default -> throw new UnreadableUpdateException("update kind=" + kind + " (expected 1 … 7)");
      };
    } catch (BufferUnderflowException e) {
      throw new UnreadableUpdateException("update head of " + b.limit() + " bytes is truncated");
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new UnreadableUpdateException("update head: " + e.getMessage());
    }
  }

  /** The first bytes of a payload. A {@link ByteBuffer} cannot span the whole of a large model. */
  private static ByteBuffer start(Lease payload) {
    if (!(payload.vector() instanceof Float32Vector memory)) {
      throw new IllegalArgumentException(
          "payload of "
              + payload.vector().precision()
              + " in place of a tensor (expected FLOAT32)");
    }
    MemorySegment all = memory.segment();
    return all.asSlice(0, Math.min(all.byteSize(), MAX_IN_PLACE_OF_TENSOR)).asByteBuffer();
  }

  private static <T> void optional(
      ByteBuffer b, @Nullable T part, BiConsumer<ByteBuffer, T> writer) {
    b.put((byte) (part == null ? 0 : 1));
    if (part != null) {
      writer.accept(b, part);
    }
  }

  /** Reads whether an optional part comes next. */
  private static boolean follows(ByteBuffer b) throws UnreadableUpdateException {
    byte mark = b.get();
    if (mark != 0 && mark != 1) {
      throw new UnreadableUpdateException("mark of a part=" + mark + " (expected 0 or 1)");
    }
    return mark == 1;
  }

  private static void report(ByteBuffer b, RoundReport r) {
    b.putInt(r.steps()).putLong(r.tokens()).putDouble(r.seconds()).putDouble(r.meanLoss());
    b.putInt(r.shard()).putLong(r.counted());
    optional(b, r.coverage().isAll() ? null : r.coverage(), UpdateCodec::coverage);
    b.putDouble(r.headStart());
    optional(
        b,
        r.part(),
        (to, part) -> flag(to.putInt(part.turn()).putInt(part.count()), part.restInTrainer()));
  }

  private static RoundReport report(ByteBuffer b) throws UnreadableUpdateException {
    RoundReport r =
        new RoundReport(
            b.getInt(),
            b.getLong(),
            b.getDouble(),
            b.getDouble(),
            b.getInt(),
            b.getLong(),
            follows(b) ? coverage(b) : Coverage.ALL,
            b.getDouble(),
            follows(b) ? new PushPart(b.getInt(), b.getInt(), follows(b)) : null);
    // There is no upper bound: with rewards, the sampled answers' tokens count as well as the
    // data's.
    if (r.counted() < 0) {
      throw new UnreadableUpdateException("counted=" + r.counted() + " (expected >= 0)");
    }
    return r;
  }

  private static void flag(ByteBuffer b, boolean set) {
    b.put((byte) (set ? 1 : 0));
  }

  private static void coverage(ByteBuffer b, Coverage coverage) {
    byte[] bytes = CoverageBytes.write(coverage);
    b.putShort((short) bytes.length).put(bytes);
  }

  private static Coverage coverage(ByteBuffer b) {
    byte[] bytes = new byte[Short.toUnsignedInt(b.getShort())];
    b.get(bytes);
    return CoverageBytes.read(bytes);
  }

  private static void encoding(ByteBuffer b, Encoding encoding) {
    text(b, encoding.codec());
    b.putInt(encoding.version());
  }

  private static Encoding encoding(ByteBuffer b) throws UnreadableUpdateException {
    return new Encoding(text(b), b.getInt());
  }

  private static void header(ByteBuffer b, Header h) {
    b.putLong(h.run()).putInt(h.sender().slot()).putInt(h.incarnation()).putLong(h.sequence());
    b.putLong(h.generation()).putLong(h.version()).putLong(h.round());
  }

  private static Header header(ByteBuffer b) throws UnreadableUpdateException {
    long run = b.getLong();
    int slot = b.getInt();
    if (slot < -1) {
      throw new UnreadableUpdateException("sender slot=" + slot + " (expected >= -1)");
    }
    return new Header(
        run, new PeerId(slot), b.getInt(), b.getLong(), b.getLong(), b.getLong(), b.getLong());
  }

  private static void tag(ByteBuffer b, ExchangeTag p) {
    b.putInt(p.exchange()).putInt(p.part()).putDouble(p.mass()).putInt(p.steps());
  }

  private static ExchangeTag tag(ByteBuffer b) {
    return new ExchangeTag(b.getInt(), b.getInt(), b.getDouble(), b.getInt());
  }

  private static void outcome(ByteBuffer b, Outcome outcome) {
    switch (outcome) {
      case Outcome.Welcome w -> b.put(WELCOME).putInt(w.incarnation()).putLong(w.applied());
      case Outcome.Applied a ->
          b.put(APPLIED).putLong(a.version()).putLong(a.staleness()).putDouble(a.weight());
      case Outcome.Refused r -> {
        b.put(REFUSED);
        text(b, r.reason().name());
        text(b, r.detail());
      }
    }
  }

  private static Outcome outcome(ByteBuffer b) throws UnreadableUpdateException {
    byte kind = b.get();
    return switch (kind) {
      case WELCOME -> new Outcome.Welcome(b.getInt(), b.getLong());
      case APPLIED -> new Outcome.Applied(b.getLong(), b.getLong(), b.getDouble());
      case REFUSED -> new Outcome.Refused(Refusal.valueOf(text(b)), text(b));
      default ->
          throw new UnreadableUpdateException("outcome kind=" + kind + " (expected 0, 1 or 2)");
    };
  }

  private static void assignment(ByteBuffer b, Assignment a) {
    b.putLong(a.round());
    order(b, a.order());
    text(b, a.reason());
    optional(b, a.overlapped(), UpdateCodec::order);
    optional(b, a.format(), UpdateCodec::format);
  }

  private static void format(ByteBuffer b, PushFormat format) {
    optional(b, format.level(), (to, level) -> to.putInt(level.bits()).putInt(level.fragments()));
    flag(b.putLong(format.turn()), format.whole());
  }

  private static PushFormat format(ByteBuffer b) throws UnreadableUpdateException {
    Level level = follows(b) ? new Level(b.getInt(), b.getInt()) : null;
    return new PushFormat(level, b.getLong(), follows(b));
  }

  private static Assignment assignment(ByteBuffer b) throws UnreadableUpdateException {
    return new Assignment(
        b.getLong(),
        order(b),
        text(b),
        follows(b) ? order(b) : null,
        follows(b) ? format(b) : null);
  }

  private static void order(ByteBuffer b, TrainOrder o) {
    b.putInt(o.steps()).putInt(o.shard()).putLong(o.shardStep());
    b.putDouble(o.scheduleStep()).putDouble(o.scheduleStride());
    b.putInt(o.phase()).putDouble(o.share());
  }

  private static TrainOrder order(ByteBuffer b) {
    return new TrainOrder(
        b.getInt(),
        b.getInt(),
        b.getLong(),
        b.getDouble(),
        b.getDouble(),
        b.getInt(),
        b.getDouble());
  }

  private static void text(ByteBuffer b, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    int n = Math.min(bytes.length, MAX_TEXT);
    b.putShort((short) n).put(bytes, 0, n);
  }

  private static String text(ByteBuffer b) throws UnreadableUpdateException {
    int n = b.getShort();
    if (n < 0 || n > MAX_TEXT) {
      throw new UnreadableUpdateException(
          "text of " + n + " bytes (expected 0 … " + MAX_TEXT + ")");
    }
    byte[] bytes = new byte[n];
    b.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
