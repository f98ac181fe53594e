package org.estafette.actor.cluster;

import akka.actor.ExtendedActorSystem;
import akka.serialization.jackson.JacksonObjectMapperProvider;
import akka.serialization.jackson.JacksonSerializer;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.actor.protocol.ServerMessage;

/**
 * Akka's CBOR serializer, which it replaces in {@code estafette-akka.conf}. Akka names a message
 * after its class. Those by which a node learns that it has another protocol have fixed names, so
 * that their classes can move.
 */
final class ControlSerializer extends JacksonSerializer {
  private static final Map<Class<?>, String> FIXED_NAMES =
      Map.of(
          ServerMessage.DescribeRun.class, "org.estafette.actor.node.ServerMessage$DescribeRun",
          RunDescription.class, "org.estafette.actor.node.RunDescription",
          ServerMessage.NodeFailed.class, "estafette.NodeFailed");

  private static final Map<String, String> CLASS_NAMES =
      FIXED_NAMES.keySet().stream().collect(Collectors.toMap(FIXED_NAMES::get, Class::getName));

  ControlSerializer(ExtendedActorSystem system, String binding) {
    super(
        system,
        binding,
        JacksonObjectMapperProvider.get(system)
            .getOrCreate(binding, Optional.of(new CBORFactory())));
  }

  @Override
  public String manifest(Object message) {
    return FIXED_NAMES.getOrDefault(message.getClass(), super.manifest(message));
  }

  @Override
  public Object fromBinary(byte[] bytes, String name) {
    return super.fromBinary(bytes, CLASS_NAMES.getOrDefault(name, name));
  }
}
