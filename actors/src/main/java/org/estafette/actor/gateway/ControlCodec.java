package org.estafette.actor.gateway;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.actor.protocol.ControlMessage;
import org.estafette.actor.protocol.HostMessage;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.KeyMessage;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads the control messages of one direction of a link: the worker's number, the name
 * of the message's class, and its fields as CBOR. A guest is no member of the cluster, so it can
 * name neither an actor nor an address, and what it sends is checked before an actor sees it.
 */
final class ControlCodec {
  private static final ObjectMapper CBOR =
      CBORMapper.builder(
              CBORFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxNestingDepth(8)
                          .maxNumberLength(32)
                          .build())
                  .build())
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
          .build();

  /** What a guest may send: what its workers say about their own slots, and its hosts. */
  public static final ControlCodec FROM_GUEST =
      new ControlCodec(
          Stream.of(
                  records(LinkMessage.FromGuest.class),
                  records(ServerMessage.class).filter(Class::isRecord).filter(Sender::isNamedIn),
                  records(HostMessage.FromHost.class),
                  Stream.<Class<?>>of(ServerMessage.NodeFailed.class))
              .flatMap(Function.identity()));

  /** What the gateway sends. */
  public static final ControlCodec FROM_GATEWAY =
      new ControlCodec(
          Stream.of(
                  records(LinkMessage.FromGateway.class),
                  records(WorkerMessage.class)
                      .filter(c ->
                          c != WorkerMessage.LiveWorkers.class && c != WorkerMessage.Members.class),
                  records(HostMessage.ToHost.class))
              .flatMap(Function.identity()));

  private final Map<String, Class<?>> byName;

  private ControlCodec(Stream<Class<?>> messages) {
    this.byName =
        messages
            .filter(c ->
                LinkMessage.class.isAssignableFrom(c) || ControlMessage.class.isAssignableFrom(c))
            .distinct()
            .collect(Collectors.toUnmodifiableMap(Class::getSimpleName, c -> c));
  }

  private static Stream<Class<?>> records(Class<?> type) {
    return type.isSealed()
        ? Stream.of(type.getPermittedSubclasses()).flatMap(ControlCodec::records)
        : Stream.of(type);
  }

  Set<String> names() {
    return byName.keySet();
  }

  /** Whether such a message can travel in this direction. */
  boolean carries(Object message) {
    return byName.get(message.getClass().getSimpleName()) == message.getClass();
  }

  /** The bytes of a message that it {@link #carries}. */
  byte[] write(Envelope envelope) {
    byte[] name = envelope.message().getClass().getSimpleName().getBytes(StandardCharsets.US_ASCII);
    byte[] fields = toCbor(envelope.message());
    return ByteBuffer.allocate(Integer.BYTES + 1 + name.length + fields.length)
        .putInt(envelope.worker())
        .put((byte) name.length)
        .put(name)
        .put(fields)
        .array();
  }

  /**
   * Reads a message.
   *
   * @throws ProtocolException if it is malformed, or may not travel in this direction
   */
  public Envelope read(ByteBuffer bytes) throws ProtocolException {
    int worker;
    byte[] name;
    try {
      worker = bytes.getInt();
      name = new byte[Byte.toUnsignedInt(bytes.get())];
      bytes.get(name);
    } catch (BufferUnderflowException e) {
      throw new ProtocolException("a control message ends within its name");
    }
    Class<?> type = byName.get(new String(name, StandardCharsets.US_ASCII));
    if (type == null) {
      throw new ProtocolException("a control message has an unknown name");
    }
    byte[] fields = new byte[bytes.remaining()];
    bytes.get(fields);
    Object message = fromCbor(fields, type);
    if (message instanceof ServerMessage.Keys keys
        && Stream.of(KeyMessage.Topic.values()).noneMatch(t -> t.name().equals(keys.topic()))) {
      throw new ProtocolException("Keys has an unknown topic");
    }
    return new Envelope(worker, message);
  }

  static byte[] toCbor(Object record) {
    try {
      return CBOR.writeValueAsBytes(record);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(record.getClass() + " is no plain record", e);
    }
  }

  /** Reads a record, none of whose fields is null unless it is declared nullable. */
  static <T> T fromCbor(byte[] bytes, Class<T> type) throws ProtocolException {
    T record;
    try {
      record = CBOR.readValue(bytes, type);
    } catch (IOException | RuntimeException e) {
      // Jackson's message would quote the sender's bytes.
      throw new ProtocolException(type.getSimpleName() + " cannot be read");
    }
    if (!complete(record)) {
      throw new ProtocolException(type.getSimpleName() + " lacks a field, or has broken text");
    }
    return record;
  }

  private static boolean complete(@Nullable Object value) {
    return switch (value) {
      case null -> false;
      case List<?> list -> list.stream().allMatch(ControlCodec::complete);
      case Map<?, ?> map ->
          map.entrySet().stream().allMatch(e -> complete(e.getKey()) && complete(e.getValue()));
      // Jackson reads half a surrogate pair, but would fail to write it for the next node.
      case String text -> StandardCharsets.UTF_8.newEncoder().canEncode(text);
      case Record record ->
          Fields.of(record.getClass()).stream()
              .allMatch(field -> {
                Object inner = field.in(record);
                return inner == null ? field.nullable() : complete(inner);
              });
      default -> true;
    };
  }
}
