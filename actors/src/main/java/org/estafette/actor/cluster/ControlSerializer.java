package org.estafette.actor.cluster;

import akka.actor.ExtendedActorSystem;
import akka.serialization.jackson.JacksonObjectMapperProvider;
import akka.serialization.jackson.JacksonSerializer;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import java.util.Optional;

/**
 * Akka's CBOR serializer with manifests from {@link WireNames}. It replaces Akka's in {@code
 * estafette-akka.conf} and so keeps the serializer id that older nodes expect.
 */
final class ControlSerializer extends JacksonSerializer {
  ControlSerializer(ExtendedActorSystem system, String binding) {
    super(
        system,
        binding,
        JacksonObjectMapperProvider.get(system)
            .getOrCreate(binding, Optional.of(new CBORFactory())));
  }

  @Override
  public String manifest(Object message) {
    return WireNames.of(message.getClass());
  }

  @Override
  public Object fromBinary(byte[] bytes, String name) {
    return super.fromBinary(bytes, WireNames.message(name).getName());
  }
}
