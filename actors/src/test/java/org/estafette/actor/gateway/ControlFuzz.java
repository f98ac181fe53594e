package org.estafette.actor.gateway;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.lang.reflect.Array;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.estafette.actor.protocol.HostMessage;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.channel.Endpoint;

/**
 * Control messages between a guest and the gateway: passed over, refused in our own words, or read
 * into a message that may travel in that direction and can be passed on.
 */
public final class ControlFuzz {
  private static final List<ControlCodec> CODECS =
      List.of(ControlCodec.FROM_GUEST, ControlCodec.FROM_GATEWAY);

  private ControlFuzz() {}

  /** Taken as a message of either direction, and as the run's description. */
  public static void fuzzerTestOneInput(byte[] data) throws ProtocolException {
    for (ControlCodec codec : CODECS) {
      Envelope read;
      try {
        read = codec.read(ByteBuffer.wrap(data));
      } catch (ProtocolException e) {
        checkWords(e);
        continue;
      }
      if (!codec.carries(read.message())) {
        throw new IllegalStateException("travels in the wrong direction: " + read.message());
      }
      Sender.of(read.message());
      codec.read(ByteBuffer.wrap(codec.write(read))); // It must be possible to pass it on.
    }
    try {
      ControlCodec.fromCbor(data, RunDescription.class);
    } catch (ProtocolException e) {
      checkWords(e);
    }
  }

  private static void checkWords(ProtocolException e) {
    if (!e.getMessage().matches("\\p{Print}{1,200}")) {
      throw new IllegalStateException("the refusal quotes the sender", e);
    }
  }

  /** One of each message, so that a new one is fuzzed without being listed here. */
  public static List<byte[]> seeds() {
    List<byte[]> seeds = new ArrayList<>();
    seeds.add(ControlCodec.toCbor(sample(RunDescription.class)));
    Stream.of(LinkMessage.class, ServerMessage.class, WorkerMessage.class, HostMessage.class)
        .flatMap(type -> Stream.of(type.getDeclaredClasses()))
        .filter(type -> CODECS.stream().anyMatch(c -> c.names().contains(type.getSimpleName())))
        .filter(Class::isRecord)
        .forEach(type -> {
          byte[] name = type.getSimpleName().getBytes(StandardCharsets.US_ASCII);
          byte[] fields = ControlCodec.toCbor(sample(type));
          seeds.add(
              ByteBuffer.allocate(Integer.BYTES + 1 + name.length + fields.length)
                  .putInt(1)
                  .put((byte) name.length)
                  .put(name)
                  .put(fields)
                  .array());
        });
    // Found by fuzzing: bytes that Jackson reads as half a surrogate pair.
    seeds.add(
        "\0\0\0\1\7RunOver\241freasond\366\200\200\200".getBytes(StandardCharsets.ISO_8859_1));
    return seeds;
  }

  /** A value with the shape of a type. */
  private static Object sample(Type type) {
    if (type instanceof ParameterizedType generic) {
      Type[] of = generic.getActualTypeArguments();
      return generic.getRawType() == Map.class
          ? Map.of("1", sample(of[1]))
          : List.of(sample(of[0]));
    }
    Class<?> plain = (Class<?>) type;
    if (plain == Endpoint.class) {
      return new Endpoint("host", "/dev/shm/a", 1, "192.0.2.1:7");
    } else if (plain.isRecord()) {
      Map<String, Object> fields = new LinkedHashMap<>();
      for (RecordComponent component : plain.getRecordComponents()) {
        JsonProperty released = component.getAccessor().getAnnotation(JsonProperty.class);
        fields.put(
            released == null ? component.getName() : released.value(),
            sample(component.getGenericType()));
      }
      return fields;
    } else if (plain.isEnum()) {
      return plain.getEnumConstants()[0];
    } else if (plain.isArray()) {
      return Array.newInstance(plain.getComponentType(), 2);
    }
    return plain == String.class ? "a" : plain == boolean.class ? true : 1;
  }
}
