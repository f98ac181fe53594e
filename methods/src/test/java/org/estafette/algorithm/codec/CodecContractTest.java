package org.estafette.algorithm.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.estafette.algorithm.method.Methods;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.device.CodecOps;
import org.estafette.device.Device;
import org.estafette.device.Devices;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The contract of every codec. */
class CodecContractTest {
  private static final Methods<CodecProvider> CODECS = Methods.of(CodecProvider.class);
  private static final long KEY = 7;

  static Stream<CodecProvider> encoding() {
    return CODECS.all().stream().filter(p -> codec(p, layout(16)).maxBytes() > 0);
  }

  private static Layout layout(int... sizes) {
    Layout.Builder layout = Layout.builder();
    for (int i = 0; i < sizes.length; i++) {
      layout.add("t" + i, sizes[i]);
    }
    return layout.build();
  }

  private static CodecProvider.Request request(CodecProvider provider, Layout layout) {
    return new CodecProvider.Request(
        layout, 1, OptionValues.of(provider.methodInfo().options(), java.util.Map.of()));
  }

  private static PushCodec codec(CodecProvider provider, Layout layout) {
    return provider.create(request(provider, layout));
  }

  /** For pushes, for pushes with error feedback, and for answers. */
  private static List<PushCodec> codecs(CodecProvider provider, Layout layout) {
    CodecProvider.Request request = request(provider, layout);
    List<PushCodec> all = new ArrayList<>(List.of(provider.create(request)));
    provider.createForAnswers(request).ifPresent(all::add);
    if (provider.feedback() != FeedbackUse.OWN) {
      all.add(new ErrorFeedback(provider.create(request.with(true)), request.flushing(2)));
    }
    return all;
  }

  private static Float32Vector random(Layout layout, long seed) {
    Random random = new Random(seed);
    Float32Vector v = Float32Vector.allocate(layout.length());
    layout
        .tensors()
        .forEach(t -> {
          for (long i = t.offset(); i < t.offset() + t.size(); i++) {
            v.set(i, random.nextGaussian() * 0.01);
          }
        });
    return v;
  }

  @ParameterizedTest
  @MethodSource("encoding")
  void theReceiverShouldDecodeExactlyWhatTheSenderCountsAsSent(CodecProvider provider) {
    Layout matrices =
        Layout.builder().add("w", 40, 24).add("b", 40).add("k", 8, 3, 3, 3).add("s", 2, 2).build();
    for (Layout layout : List.of(layout(1), layout(5, 300), layout(1000, 16, 31, 4096), matrices)) {
      codecs(provider, layout).forEach(codec -> assertContract(provider, codec, layout));
    }
  }

  private static void assertContract(CodecProvider provider, PushCodec codec, Layout layout) {
    MemorySegment bytes = Float32Vector.allocate(layout.length()).segment();
    for (int round = 0; round < 3; round++) {
      Float32Vector push = random(layout, round);
      codec.link(1);
      codec.round(round, 1);
      long n = codec.encode(push, KEY, bytes);
      CodecProvider other = codec.writer();
      CodecProvider reader = other == null ? provider : other;
      assertThat(n).isBetween(1L, codec.maxBytes());
      Float32Vector received = random(layout, 99);
      reader.decode(bytes.asSlice(0, n), layout, received);
      assertThat(received.segment().mismatch(push.segment())).isEqualTo(-1);
      if (reader.decodesInPlace()) {
        received.segment().copyFrom(bytes.asSlice(0, n));
        reader.decode(received.segment().asSlice(0, n), layout, received);
        assertThat(received.segment().mismatch(push.segment())).isEqualTo(-1);
      }
    }
  }

  @ParameterizedTest
  @MethodSource("encoding")
  void whateverArrivesShouldBeDecodedOrRefused(CodecProvider provider) {
    Layout layout = layout(5, 300);
    long most = codec(provider, layout).maxBytes();
    MemorySegment bytes = Float32Vector.allocate(layout.length()).segment();
    Random random = new Random(3);
    int refused = 0;
    for (int i = 0; i < 500; i++) {
      for (long at = 0; at < most; at++) {
        bytes.set(ValueLayout.JAVA_BYTE, at, (byte) random.nextInt());
      }
      try {
        provider.decode(
            bytes.asSlice(0, i % 2 == 0 ? most : random.nextLong(most)), layout, random(layout, i));
      } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
        refused++;
      }
    }
    assertThat(refused).isPositive();
  }

  @Test
  void quantizedPushesShouldBeRoundedOnTheDeviceAndPackedAsTheyAre() {
    Layout layout = layout(1000);
    PushCodec codec = codec(CODECS.get("8-bit"), layout);
    try (Device device = Devices.open("cpu");
        var arena = device.allocate("test", layout.length())) {
      Float32Vector[] rounded = new Float32Vector[3];
      for (int i = 0; i < 3; i++) {
        rounded[i] = random(layout, 1);
        device.upload(rounded[i], arena.all());
        codec.prepare(device, arena.all(), i == 2 ? 1 : 0, i == 1 ? 6 : 0);
        device.download(arena.all(), rounded[i]);
      }
      assertThat(rounded[0].segment().mismatch(rounded[1].segment())).as("place").isNotNegative();
      assertThat(rounded[0].segment().mismatch(rounded[2].segment())).as("shard").isNotNegative();
      Float32Vector before = Float32Vector.allocate(layout.length());
      before.copyFrom(rounded[0]);
      MemorySegment bytes = Float32Vector.allocate(layout.length()).segment();
      assertThat(codec.encode(rounded[0], KEY, bytes)).isEqualTo(codec.maxBytes());
      assertThat(rounded[0].segment().mismatch(before.segment())).isEqualTo(-1);
    }
  }

  @Test
  void quantizedPushesWithNaNShouldBeSentUnencoded() {
    Layout layout = layout(300);
    Float32Vector push = random(layout, 1);
    push.set(299, Float.NaN);
    MemorySegment bytes = Float32Vector.allocate(layout.length()).segment();
    assertThat(codec(CODECS.get("4-bit"), layout).encode(push, KEY, bytes))
        .isEqualTo(PushCodec.AS_IS);
    assertThat(push.get(299)).isNaN();
  }

  @Test
  void aCodecThatMakesPushesLargerShouldBeRefused() {
    CodecProvider large =
        new CodecProvider() {
          @Override
          public PushCodec create(Request request) {
            return new PushCodec() {
              @Override
              public long maxBytes() {
                return 65;
              }

              @Override
              public long encode(Float32Vector push, long key, MemorySegment to) {
                return AS_IS;
              }
            };
          }

          @Override
          public void decode(MemorySegment from, Layout layout, Float32Vector into) {}
        };
    assertThatThrownBy(() ->
            PushEncoder.of(large, new CodecProvider.Request(layout(16), 1, OptionValues.none())))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("maxBytes=65")
        .hasMessageContaining("expected 0 … 64");
  }

  @ParameterizedTest
  @ValueSource(strings = {"1-bit", "2-bit", "4-bit", "8-bit", "top-k", "fragments", "auto"})
  void pushesAndAnswersShouldBeEncodedByTheKernelsOfTheRequest(String name) {
    CodecProvider provider = CODECS.find(name).orElseThrow();
    Layout layout = layout(300);
    List<String> calls = new ArrayList<>();
    CodecOps kernels =
        (CodecOps)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {CodecOps.class},
                (proxy, method, arguments) -> {
                  calls.add(method.getName());
                  return method.invoke(CodecOps.host(), arguments);
                });
    CodecProvider.Request request = request(provider, layout).on(kernels).with(true);
    for (PushCodec codec :
        List.of(provider.create(request), provider.createForAnswers(request).orElseThrow())) {
      calls.clear();
      assertContract(provider, codec, layout);
      assertThat(calls).hasSize(3);
    }
  }
}
