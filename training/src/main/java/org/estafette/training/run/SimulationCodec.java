package org.estafette.training.run;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.codec.Encoding;
import org.estafette.algorithm.scheduler.RoundPlan;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.memory.Coverage;
import org.estafette.memory.CoverageBytes;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.simulation.ScheduledEvent;
import org.estafette.simulation.SimulationState;
import org.estafette.training.migration.EarlierSimulations;

/**
 * A simulation's state as JSON plus a list of vectors. Where the state has a vector or a lease, the
 * JSON holds its index in the list.
 */
final class SimulationCodec {
  /**
   * Subtypes of a sealed interface are identified by their simple class names, so no other class
   * can be loaded.
   */
  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "kind")
  private interface Kinds {}

  /** The stored name of this field differs from its name in the record. */
  interface SavedAssignment {
    @JsonProperty("ahead")
    TrainOrder overlapped();
  }

  /** As {@link SavedAssignment}, for {@link RoundPlan}. */
  interface SavedPlan {
    @JsonProperty("machines")
    int workers();
  }

  /** JSON and the vectors that it refers to. */
  record Encoded(byte[] json, List<FlatVector> vectors) {}

  private SimulationCodec() {}

  static Encoded write(SimulationState state) throws IOException {
    List<FlatVector> vectors = new ArrayList<>();
    SimpleModule module = new SimpleModule();
    module.addSerializer(FlatVector.class, new VectorWriter<>(vectors));
    module.addSerializer(Lease.class, new VectorWriter<>(vectors));
    module.addSerializer(
        Coverage.class,
        new JsonSerializer<Coverage>() {
          @Override
          public void serialize(Coverage value, JsonGenerator g, SerializerProvider p)
              throws IOException {
            if (value.isAll()) {
              g.writeNull();
            } else {
              g.writeBinary(CoverageBytes.write(value));
            }
          }
        });
    return new Encoded(mapper(module).writeValueAsBytes(state), vectors);
  }

  /** Reads a state; {@code lease} allocates the copies of leased vectors. */
  static SimulationState read(byte[] json, List<FlatVector> vectors, Supplier<Lease> lease)
      throws IOException {
    SimpleModule module = new SimpleModule();
    module.addDeserializer(
        FlatVector.class,
        new JsonDeserializer<FlatVector>() {
          @Override
          public FlatVector deserialize(JsonParser p, DeserializationContext c) throws IOException {
            return vectors.get(p.getIntValue());
          }
        });
    module.addDeserializer(
        Lease.class,
        new JsonDeserializer<Lease>() {
          @Override
          public Lease deserialize(JsonParser p, DeserializationContext c) throws IOException {
            String[] parts = p.getValueAsString().split(" ", 2);
            Lease copy = lease.get();
            copy.vector().copyFrom(vectors.get(Integer.parseInt(parts[0])));
            return parts.length == 1
                ? copy
                : Encoding.parse(parts[1])
                    .<Lease>map(encoding -> EncodedVector.arrived(copy, encoding))
                    .orElse(copy);
          }
        });
    module.addDeserializer(
        Coverage.class,
        new JsonDeserializer<Coverage>() {
          @Override
          public Coverage deserialize(JsonParser p, DeserializationContext c) throws IOException {
            return CoverageBytes.read(p.getBinaryValue());
          }

          @Override
          public Coverage getNullValue(DeserializationContext c) {
            return Coverage.ALL;
          }
        });
    ObjectMapper mapper = mapper(module);
    JsonNode state = mapper.readTree(json);
    EarlierSimulations.upgrade(state);
    return mapper.treeToValue(state, SimulationState.class);
  }

  private static ObjectMapper mapper(SimpleModule module) {
    // Only record components are state; derived values such as isServer() are not.
    ObjectMapper mapper =
        JsonMapper.builder().disable(MapperFeature.AUTO_DETECT_IS_GETTERS).build();
    mapper.registerModule(module);
    mapper.addMixIn(Assignment.class, SavedAssignment.class);
    mapper.addMixIn(RoundPlan.class, SavedPlan.class);
    kinds(mapper, ScheduledEvent.What.class);
    kinds(mapper, Message.class);
    kinds(mapper, Outcome.class);
    return mapper;
  }

  private static void kinds(ObjectMapper mapper, Class<?> sealed) {
    mapper.addMixIn(sealed, Kinds.class);
    register(mapper, sealed);
  }

  private static void register(ObjectMapper mapper, Class<?> sealed) {
    for (Class<?> kind : sealed.getPermittedSubclasses()) {
      if (kind.isSealed()) {
        register(mapper, kind);
      } else {
        mapper.registerSubtypes(kind);
      }
    }
  }

  /**
   * Writes the index of a vector or lease. An encoded tensor in flight also keeps its encoding,
   * because the server answers in the same one.
   */
  private static final class VectorWriter<T> extends JsonSerializer<T> {
    private final List<FlatVector> vectors;

    VectorWriter(List<FlatVector> vectors) {
      this.vectors = vectors;
    }

    @Override
    public void serialize(T value, JsonGenerator g, SerializerProvider p) throws IOException {
      Encoding encoding = value instanceof Lease lease ? EncodedVector.encoding(lease) : null;
      if (encoding == null) {
        g.writeNumber(vectors.size());
      } else {
        g.writeString(vectors.size() + " " + encoding);
      }
      vectors.add(value instanceof Lease lease ? lease.vector() : (FlatVector) value);
    }

    @Override
    public void serializeWithType(T value, JsonGenerator g, SerializerProvider p, TypeSerializer t)
        throws IOException {
      serialize(value, g, p);
    }
  }
}
