package org.estafette.training.wire;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import org.estafette.algorithm.ExchangeTag;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.NamedSums;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.NeighbourShare;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.Outline;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PrefixLease;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.codec.CodecProvider;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.codec.Encoding;
import org.estafette.algorithm.codec.PushCodec;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.method.Methods;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.memory.Coverage;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PayloadsTest {
  private static final Layout LAYOUT = Layout.of("x", 300);
  private static final int LENGTH = (int) LAYOUT.length();
  private static final Header HEADER = new Header(1, PeerId.worker(0), 1, 1, 1, 1, 1);
  private static final Methods<CodecProvider> CODECS = Methods.of(CodecProvider.class);

  private final Payloads payloads = new Payloads(LAYOUT, CODECS.all());

  private static PseudoGradient push(Lease delta) {
    return new PseudoGradient(HEADER, delta, new RoundReport(1, 1, 1, 1, 0));
  }

  private static PseudoGradient encoded(String codec) {
    Float32Vector delta = Float32Vector.allocate(LENGTH);
    delta.fill(-0.75);
    EncodedVector vector = new EncodedVector(Lease.unpooled(delta));
    encoder(codec).encode(vector, 0, 1, 1);
    return push(vector);
  }

  private static PushEncoder encoder(String codec) {
    return PushEncoder.of(
            CODECS.get(codec), new CodecProvider.Request(LAYOUT, 1, OptionValues.none()))
        .orElseThrow();
  }

  /** A vector that begins with the payload's bytes, as the channel leaves it. */
  private static Lease arrived(PseudoGradient sent) {
    return arrived(requireNonNull(EncodedVector.payload(sent.delta())));
  }

  private static Lease arrived(EncodedVector.Payload payload) {
    Float32Vector arrived = Float32Vector.allocate(LENGTH);
    MemorySegment.copy(
        ((Float32Vector) payload.memory().vector()).segment(),
        0,
        arrived.segment(),
        0,
        payload.bytes());
    return Lease.unpooled(arrived);
  }

  private static long bytes(PseudoGradient sent) {
    return requireNonNull(EncodedVector.payload(sent.delta())).bytes();
  }

  private static PseudoGradient covering(Coverage coverage) {
    Float32Vector delta = Float32Vector.allocate(LENGTH);
    for (int i = 0; i < LENGTH; i++) {
      delta.set(i, i);
    }
    return new PseudoGradient(
        HEADER, Lease.unpooled(delta), new RoundReport(1, 1, 1, 1, 0, 1, coverage, 0, null));
  }

  @Test
  void onlyWhatAPushCoversShouldTravel() throws Exception {
    Coverage coverage = Coverage.builder().range(2, 5).block(100, 3, 10, 20).build();
    PseudoGradient sent = covering(coverage);
    assertThat(Payloads.packedBytes(sent)).isEqualTo(4 * 33);
    Float32Vector arrived = Float32Vector.allocate(LENGTH);
    arrived.fill(Double.NaN);
    try (Lease packed = payloads.packCovered(sent)) {
      arrived.segment().copyFrom(((Float32Vector) packed.vector()).segment());
    }
    UpdateCodec.Read read =
        UpdateCodec.read(ByteBuffer.wrap(UpdateCodec.write(sent)), Lease.unpooled(arrived));
    assertThat(((PseudoGradient) payloads.unpack(read, 4 * 33)).report()).isEqualTo(sent.report());
    for (int i = 0; i < LENGTH; i++) {
      assertThat(arrived.get(i)).isEqualTo(coverage.contains(i) ? i : 0);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1000})
  void aCoverageThatFitsNeitherTheBytesNorTheModelShouldBeRefused(int from) throws Exception {
    PseudoGradient sent = covering(Coverage.builder().range(from, from + 10).build());
    UpdateCodec.Read read =
        UpdateCodec.read(ByteBuffer.wrap(UpdateCodec.write(sent)), sent.delta());
    assertThatThrownBy(() -> payloads.unpack(read, from == 0 ? 44 : 40))
        .isInstanceOf(UnreadableUpdateException.class)
        .hasMessageContaining("for a coverage of 10 elements");
  }

  @ParameterizedTest
  @ValueSource(strings = {"8-bit", "4-bit"})
  void aPayloadShouldSayWhichCodecWroteIt(String codec) throws Exception {
    PseudoGradient sent = encoded(codec);
    UpdateCodec.Read read =
        UpdateCodec.read(ByteBuffer.wrap(UpdateCodec.write(sent)), arrived(sent));
    assertThat(read.encoding()).isEqualTo(new Encoding(codec, 1));
    payloads.unpack(read, bytes(sent));
    assertThat(((PseudoGradient) read.update()).delta().vector().get(LENGTH - 1)).isEqualTo(-0.75);
  }

  @Test
  void anExceptionInACodecShouldBeNamedAndCostOnlyThatUpdate() {
    CodecProvider faulty =
        new CodecProvider() {
          @Override
          public PushCodec create(Request request) {
            throw new AssertionError("only decodes");
          }

          @Override
          public void decode(MemorySegment from, Layout layout, Float32Vector into) {
            throw new ArithmeticException("/ by zero");
          }
        };
    Lease arrived = Lease.unpooled(Float32Vector.allocate(LENGTH));
    assertThatThrownBy(() ->
            new Payloads(LAYOUT, List.of(faulty))
                .unpack(new UpdateCodec.Read(push(arrived), faulty.encoding()), 8))
        .isInstanceOf(UnreadableUpdateException.class)
        .hasMessageContaining("threw java.lang.ArithmeticException: / by zero");
  }

  @Test
  void anEncodedAnswerShouldNameItsBaseVersion() throws Exception {
    Float32Vector difference = Float32Vector.allocate(LENGTH);
    difference.fill(0.5);
    Float32Vector known = Float32Vector.allocate(difference.length());
    EncodedVector.Payload encoded =
        encoder("8-bit").encodeAnswer(difference, known, 0, 43, () -> Lease.unpooled(difference));
    EncodedVector.Payload payload = requireNonNull(encoded).retain(42);
    encoded.memory().close();
    difference.copyFrom(known);
    GlobalModel sent =
        new GlobalModel(
            HEADER,
            new EncodedVector(Lease.unpooled(Float32Vector.allocate(LENGTH)), payload),
            7,
            new Outcome.Welcome(),
            null);
    UpdateCodec.Read read =
        UpdateCodec.read(ByteBuffer.wrap(UpdateCodec.write(sent)), arrived(payload));
    payloads.unpack(read, payload.bytes());
    GlobalModel arrived = (GlobalModel) read.update();
    assertThat(arrived.base()).isEqualTo(42);
    assertThat(arrived.answers()).isEqualTo(7);
    assertThat(arrived.parameters().vector().get(LENGTH - 1)).isEqualTo(0.5);
  }

  @Test
  void anUnknownCodecOrVersionShouldBeNamed() {
    PseudoGradient sent = encoded("8-bit");
    PseudoGradient arrived = push(arrived(sent));
    for (Encoding unknown : new Encoding[] {new Encoding("other", 1), new Encoding("8-bit", 2)}) {
      assertThatThrownBy(() -> payloads.unpack(new UpdateCodec.Read(arrived, unknown), bytes(sent)))
          .isInstanceOf(UnreadableUpdateException.class)
          .hasMessageContaining("payload encoded with codec " + unknown + " (expected one of ")
          .hasMessageContaining("8-bit/1");
    }
  }

  @Test
  void anInvalidPayloadShouldBeRefusedWithTheReason() {
    PseudoGradient sent = encoded("8-bit");
    PseudoGradient arrived = push(arrived(sent));
    Encoding codec = new Encoding("8-bit", 1);
    assertThatThrownBy(() -> payloads.unpack(new UpdateCodec.Read(arrived, codec), bytes(sent) - 1))
        .isInstanceOf(UnreadableUpdateException.class)
        .hasMessageContaining("codec 8-bit/1: bytes=305 (expected 306)");
    Float32Vector vector = (Float32Vector) arrived.delta().vector();
    vector.segment().set(ValueLayout.JAVA_BYTE, 0, (byte) 0);
    assertThatThrownBy(() -> payloads.unpack(new UpdateCodec.Read(arrived, codec), bytes(sent)))
        .isInstanceOf(UnreadableUpdateException.class)
        .hasMessageContaining("exponent=-127 (expected -126");
  }

  @Test
  void aPlainPayloadOfAnotherLengthShouldBeRefused() throws Exception {
    PseudoGradient plain = push(Lease.unpooled(Float32Vector.allocate(LENGTH)));
    payloads.unpack(new UpdateCodec.Read(plain, null), payloads.plainBytes());
    assertThatThrownBy(() -> payloads.unpack(new UpdateCodec.Read(plain, null), 7))
        .isInstanceOf(UnreadableUpdateException.class)
        .hasMessage("payload=7 bytes in a PseudoGradient (expected 1216)");
  }

  @Test
  void anOutlineShouldTravelWithoutItsPush() throws Exception {
    Outline outline =
        new Outline(7, 3, 2.5, new byte[] {1, -2}, Outline.Sample.of(new double[] {0.5, -1, 0}));
    PseudoGradient whole = encoded("8-bit");
    PseudoGradient sent = new PseudoGradient(HEADER, whole.delta(), whole.report(), outline);
    assertThat(Payloads.packedBytes(sent)).isLessThan(50);

    assertThat(travelled(sent, 0))
        .usingRecursiveComparison()
        .isEqualTo(sent.with(Update.NO_TENSOR));
  }

  @Test
  void namedSumsShouldArriveUnlessTheyAreCutShort() throws Exception {
    NamedSums sums =
        new NamedSums(
            List.of(
                new NamedSums.Change(9, 2, 33, BitSet.valueOf(new long[] {1L << 32 | 5})),
                new NamedSums.Change(10, 4, 3, new BitSet())),
            1.5,
            0.75);
    GlobalModel sent =
        new GlobalModel(
            HEADER, Update.NO_TENSOR, 4, new Outcome.Applied(5, 1, 0.5), null, 17, sums);

    assertThat(travelled(sent, 0)).isEqualTo(sent);
    assertThatThrownBy(() -> travelled(sent, 1))
        .isInstanceOf(UnreadableUpdateException.class)
        .hasMessageContaining("in place of a tensor");
  }

  private Update travelled(Update sent, int lostBytes) throws UnreadableUpdateException {
    ByteBuffer head = ByteBuffer.wrap(UpdateCodec.write(sent));
    long bytes = Payloads.packedBytes(sent) - lostBytes;
    UpdateCodec.Read read = UpdateCodec.read(head, payloads.packCovered(sent));
    return requireNonNull(payloads.view(read, bytes, () -> Update.NO_TENSOR));
  }

  @Test
  void peerUpdatesShouldNotBeEncoded() {
    PseudoGradient sent = encoded("8-bit");
    NeighbourModel model = new NeighbourModel(HEADER, ExchangeTag.MODEL, arrived(sent));
    assertThatThrownBy(() -> payloads.unpack(new UpdateCodec.Read(model, null), bytes(sent)))
        .isInstanceOf(UnreadableUpdateException.class)
        .hasMessageContaining("payload=306 bytes in a NeighbourModel (expected 1216)");
  }

  @Test
  void aPartialShareShouldBePaddedWithZeros() throws Exception {
    Float32Vector arrived = Float32Vector.allocate(LENGTH);
    arrived.fill(5);
    NeighbourShare share =
        new NeighbourShare(HEADER, ExchangeTag.MODEL, new PrefixLease(Lease.unpooled(arrived), 10));
    payloads.unpack(new UpdateCodec.Read(share, null), PrefixLease.bytes(share.values()));
    assertThat(arrived.get(9)).isEqualTo(5);
    assertThat(arrived.squaredNorm()).isEqualTo(10 * 25);
  }
}
