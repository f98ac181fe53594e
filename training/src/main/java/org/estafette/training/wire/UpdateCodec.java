package org.estafette.training.wire;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.ExchangeTag;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.MergedPush;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.NeighbourShare;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.PushFormat;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.codec.Encoding;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.memory.Coverage;
import org.estafette.memory.CoverageBytes;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads the head of an update: version, kind, header, the fields of that kind, and the
 * codec if the tensor is encoded. Little endian, at most {@link #MAX_BYTES} long; texts are
 * truncated to {@link #MAX_TEXT} bytes. Bytes after the known fields are ignored, so later releases
 * may add some.
 */
public final class UpdateCodec {
  /** Version of this format; an update with another version is refused. */
  public static final byte VERSION = 2;

  /** Maximum size of a head. */
  public static final int MAX_BYTES = 1024;

  private static final int MAX_TEXT = 256;
  private static final byte PUSH = 1;
  private static final byte MODEL = 2;
  private static final byte NEIGHBOUR_MODEL = 3;
  private static final byte NEIGHBOUR_SHARE = 4;
  private static final byte WELCOME = 0;
  private static final byte APPLIED = 1;
  private static final byte REFUSED = 2;
  private static final byte NO_WORK = 0;
  private static final byte ONE_ROUND = 1;

  /** Precedes the coverage of a push that does not cover all parameters. */
  private static final byte COVERAGE = 'C';

  /** Precedes the head start of an overlapped round. */
  private static final byte HEAD_START = 'H';

  /** An assignment that includes the round after the next. */
  private static final byte TWO_ROUNDS = 2;

  /** A later exchange of a round that takes several. */
  private static final byte PHASE = 3;

  /** A reason that earlier releases know, and the start of the detail that tells the real one. */
  private record Disguise(Refusal reason, String prefix) {}

  /** Earlier releases drop an answer whose reason they do not know. */
  private static final Map<Refusal, Disguise> NEWER_REASONS =
      Map.of(
          Refusal.MAILBOX_FAILED,
          new Disguise(Refusal.BACKLOG, "its policy threw an exception: "),
          Refusal.ONLY_ZEROS,
          new Disguise(Refusal.WRONG_SHAPE, "it contains only zeros: "));

  /** The shares of both orders. They precede the reason, where earlier releases only log them. */
  private static final Pattern SHARES = Pattern.compile("batch shares (\\S+) (\\S+): (.*)");

  /** The same for the format of the push. */
  private static final Pattern FORMAT = Pattern.compile("bits (\\S+), turn (\\d+): (.*)");

  private UpdateCodec() {}

  /**
   * Writes the head of {@code update}.
   *
   * @throws IllegalArgumentException for a merged push, which is never sent
   */
  public static byte[] write(Update update) {
    ByteBuffer b = ByteBuffer.allocate(MAX_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    b.put(VERSION);
    switch (update) {
      case PseudoGradient push -> {
        b.put(PUSH);
        header(b, push.header());
        RoundReport r = push.report();
        b.putInt(r.steps())
            .putLong(r.tokens())
            .putDouble(r.seconds())
            .putDouble(r.meanLoss())
            .putInt(r.shard());
        boolean encoded = encoding(b, push.delta());
        if (r.counted() != r.tokens() || !r.coverage().isAll() || r.headStart() > 0) {
          // It follows the codec's fields, which an empty name marks as unused.
          if (!encoded) {
            text(b, "");
            b.putInt(0).putLong(0);
          }
          b.putLong(r.counted());
        }
        if (!r.coverage().isAll()) {
          byte[] coverage = CoverageBytes.write(r.coverage());
          b.put(COVERAGE).putShort((short) coverage.length).put(coverage);
        }
        if (r.headStart() > 0) {
          b.put(HEAD_START).putDouble(r.headStart());
        }
      }
      case GlobalModel model -> {
        b.put(MODEL);
        header(b, model.header());
        b.putLong(model.answers());
        outcome(b, model.outcome());
        Assignment a = model.assignment();
        b.put(kind(a));
        if (a != null) {
          assignment(b, a);
        }
        boolean encoded = encoding(b, model.parameters());
        if (model.outcome() instanceof Outcome.Welcome w && w.applied() != 0) {
          if (!encoded) {
            text(b, "");
          }
          b.putInt(w.incarnation()).putLong(w.applied());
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
      case MergedPush merged ->
          throw new IllegalArgumentException(
              "a merged push of " + merged.members().size() + " cannot be sent");
    }
    return java.util.Arrays.copyOf(b.array(), b.position());
  }

  /** The tensor of {@code update}. */
  public static Lease payload(Update update) {
    return switch (update) {
      case PseudoGradient push -> push.delta();
      case GlobalModel model -> model.parameters();
      case NeighbourModel model -> model.parameters();
      case NeighbourShare share -> share.values();
      case MergedPush merged ->
          throw new IllegalArgumentException(
              "a merged push of " + merged.members().size() + " cannot be sent");
    };
  }

  /**
   * An update and the encoding of its tensor.
   *
   * @param encoding null if the head names none
   */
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
      if (version != VERSION) {
        throw new UnreadableUpdateException(
            "update head version=" + version + " (expected " + VERSION + ")");
      }
      byte kind = b.get();
      Header header = header(b);
      return switch (kind) {
        case PUSH -> push(b, header, payload);
        case MODEL -> {
          long answers = b.getLong();
          Outcome outcome = outcome(b);
          Assignment assignment = assignment(b);
          Encoding encoding = encoding(b);
          long base = encoding == null ? 0 : b.getLong();
          if (encoding != null && encoding.codec().isEmpty()) {
            // Unencoded answer to a pull: these fields name the worker's last applied push.
            outcome = new Outcome.Welcome(encoding.version(), base);
            encoding = null;
            base = 0;
          } else if (outcome instanceof Outcome.Welcome && b.hasRemaining()) {
            outcome = new Outcome.Welcome(b.getInt(), b.getLong());
          }
          yield new Read(
              new GlobalModel(header, payload, answers, outcome, assignment, base), encoding);
        }
        case NEIGHBOUR_MODEL -> new Read(new NeighbourModel(header, tag(b), payload), null);
        case NEIGHBOUR_SHARE -> new Read(new NeighbourShare(header, tag(b), payload), null);
        default -> throw new UnreadableUpdateException("update kind=" + kind + " (expected 1 … 4)");
      };
    } catch (BufferUnderflowException e) {
      throw new UnreadableUpdateException("update head of " + b.limit() + " bytes is truncated");
    } catch (IllegalArgumentException e) {
      throw new UnreadableUpdateException("update head: " + e.getMessage());
    }
  }

  private static Read push(ByteBuffer b, Header header, Lease payload)
      throws UnreadableUpdateException {
    RoundReport r =
        new RoundReport(b.getInt(), b.getLong(), b.getDouble(), b.getDouble(), b.getInt());
    Encoding encoding = encoding(b);
    if (b.remaining() >= 2 * Long.BYTES) {
      long counted = b.getLong(b.position() + Long.BYTES); // After the codec's base.
      // It may exceed the tokens of the data: with rewards, those of the answers count.
      if (counted < 0) {
        throw new UnreadableUpdateException("counted=" + counted + " (expected >= 0)");
      }
      b.position(b.position() + 2 * Long.BYTES);
      r =
          new RoundReport(
              r.steps(),
              r.tokens(),
              r.seconds(),
              r.meanLoss(),
              r.shard(),
              counted,
              coverage(b),
              headStart(b));
    }
    boolean encoded = encoding != null && !encoding.codec().isEmpty();
    return new Read(new PseudoGradient(header, payload, r), encoded ? encoding : null);
  }

  /** Reads the mark of an optional field, if that comes next. */
  private static boolean follows(ByteBuffer b, byte mark) {
    return b.hasRemaining() && b.get(b.position()) == mark && b.get() == mark;
  }

  private static double headStart(ByteBuffer b) {
    return follows(b, HEAD_START) ? b.getDouble() : 0;
  }

  private static Coverage coverage(ByteBuffer b) {
    if (!follows(b, COVERAGE)) {
      return Coverage.ALL;
    }
    byte[] bytes = new byte[Short.toUnsignedInt(b.getShort())];
    b.get(bytes);
    return CoverageBytes.read(bytes);
  }

  /** Writes nothing and returns false if the tensor is not encoded. */
  private static boolean encoding(ByteBuffer b, Lease tensor) {
    EncodedVector.Payload encoded = EncodedVector.payload(tensor);
    if (encoded != null) {
      text(b, encoded.encoding().codec());
      b.putInt(encoded.encoding().version()).putLong(encoded.base());
    }
    return encoded != null;
  }

  private static void header(ByteBuffer b, Header h) {
    b.putLong(h.run()).putInt(h.sender().slot()).putInt(h.incarnation()).putLong(h.sequence());
    b.putLong(h.generation()).putLong(h.version()).putLong(h.round());
  }

  private static @Nullable Encoding encoding(ByteBuffer b) throws UnreadableUpdateException {
    return b.hasRemaining() ? new Encoding(text(b), b.getInt()) : null;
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
    b.putInt(p.exchange()).putInt(p.part()).putDouble(p.mass());
  }

  private static ExchangeTag tag(ByteBuffer b) {
    return new ExchangeTag(b.getInt(), b.getInt(), b.getDouble());
  }

  private static void outcome(ByteBuffer b, Outcome outcome) {
    switch (outcome) {
      case Outcome.Welcome w -> b.put(WELCOME);
      case Outcome.Applied a ->
          b.put(APPLIED).putLong(a.version()).putLong(a.staleness()).putDouble(a.weight());
      case Outcome.Refused r -> {
        b.put(REFUSED);
        Disguise older = NEWER_REASONS.get(r.reason());
        text(b, (older == null ? r.reason() : older.reason()).name());
        text(b, older == null ? r.detail() : older.prefix() + r.detail());
      }
    }
  }

  private static Outcome outcome(ByteBuffer b) throws UnreadableUpdateException {
    byte kind = b.get();
    return switch (kind) {
      case WELCOME -> new Outcome.Welcome();
      case APPLIED -> new Outcome.Applied(b.getLong(), b.getLong(), b.getDouble());
      case REFUSED -> refused(Refusal.valueOf(text(b)), text(b));
      default ->
          throw new UnreadableUpdateException("outcome kind=" + kind + " (expected 0, 1 or 2)");
    };
  }

  private static Outcome refused(Refusal reason, String detail) {
    for (Map.Entry<Refusal, Disguise> newer : NEWER_REASONS.entrySet()) {
      Disguise older = newer.getValue();
      if (reason == older.reason() && detail.startsWith(older.prefix())) {
        return new Outcome.Refused(newer.getKey(), detail.substring(older.prefix().length()));
      }
    }
    return new Outcome.Refused(reason, detail);
  }

  private static byte kind(@Nullable Assignment a) {
    return a == null
        ? NO_WORK
        : a.order().phase() > 0 ? PHASE : a.overlapped() == null ? ONE_ROUND : TWO_ROUNDS;
  }

  private static void assignment(ByteBuffer b, Assignment a) {
    b.putLong(a.round());
    order(b, a.order());
    double share = a.order().share();
    double next = a.overlapped() == null ? 1 : a.overlapped().share();
    PushFormat format = a.format();
    String reason =
        format == null
            ? a.reason()
            : "bits " + format.bits() + ", turn " + format.turn() + ": " + a.reason();
    text(
        b, share == 1 && next == 1 ? reason : "batch shares " + share + " " + next + ": " + reason);
    if (a.order().phase() > 0) {
      b.putInt(a.order().phase());
    } else if (a.overlapped() != null) {
      order(b, a.overlapped());
    }
  }

  private static void order(ByteBuffer b, TrainOrder o) {
    b.putInt(o.steps()).putInt(o.shard()).putLong(o.shardStep());
    b.putDouble(o.scheduleStep()).putDouble(o.scheduleStride());
  }

  private static @Nullable Assignment assignment(ByteBuffer b) throws UnreadableUpdateException {
    byte rounds = b.get();
    if (rounds == NO_WORK) {
      return null;
    }
    if (rounds != ONE_ROUND && rounds != TWO_ROUNDS && rounds != PHASE) {
      throw new UnreadableUpdateException("rounds=" + rounds + " (expected 0 … 3)");
    }
    Assignment round =
        new Assignment(b.getLong(), order(b), text(b), rounds == TWO_ROUNDS ? order(b) : null);
    Matcher shares = SHARES.matcher(round.reason());
    if (shares.matches()) {
      TrainOrder next = round.overlapped();
      round =
          new Assignment(
              round.round(),
              round.order().withShare(Double.parseDouble(shares.group(1))),
              shares.group(3),
              next == null ? null : next.withShare(Double.parseDouble(shares.group(2))));
    }
    Matcher named = FORMAT.matcher(round.reason());
    if (named.matches()) {
      PushFormat format =
          new PushFormat(Double.parseDouble(named.group(1)), Long.parseLong(named.group(2)));
      round =
          new Assignment(round.round(), round.order(), named.group(3), round.overlapped(), format);
    }
    return rounds == PHASE ? round.atStage(b.getInt()) : round;
  }

  private static TrainOrder order(ByteBuffer b) {
    return new TrainOrder(b.getInt(), b.getInt(), b.getLong(), b.getDouble(), b.getDouble());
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
