package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.receptionist.ServiceKey;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import akka.serialization.Serializer;
import akka.serialization.Serializers;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.estafette.actor.protocol.ControlMessage;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.training.config.ConfigReader;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Nodes of the first release and of this one understand each other's messages. */
final class ReleasedMessagesTest {
  /** The id of Akka's CBOR serializer, which wrote the released messages. */
  private static final int SERIALIZER = 33;

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final ObjectMapper CBOR = new ObjectMapper(new CBORFactory());
  private static ActorSystem<Void> system;
  private static Serialization serialization;

  @BeforeAll
  static void start() {
    system =
        NodeActorSystem.start(
            Behaviors.empty(),
            ConfigReader.read(null, Map.of("akka.loglevel", "WARNING")),
            "127.0.0.1",
            0,
            List.of("worker"));
    serialization = SerializationExtension.get(Adapter.toClassic(system));
  }

  @AfterAll
  static void end() {
    NodeActorSystem.end(system);
  }

  static List<String> released() throws IOException {
    return Files.readAllLines(
        Path.of("src/test/resources/released/d8cf15c/control-messages.jsonl"));
  }

  @ParameterizedTest
  @MethodSource("released")
  void shouldReadAndWriteAMessageAsItWasReleased(String line) throws Exception {
    String name = JSON.readTree(line).get("name").asText();
    JsonNode fields = JSON.readTree(line).get("fields");
    Object read = serialization.deserialize(CBOR.writeValueAsBytes(fields), SERIALIZER, name).get();
    Serializer writer = serialization.findSerializerFor(read);
    assertThat(writer.identifier()).isEqualTo(SERIALIZER);
    assertThat(Serializers.manifestFor(writer, read)).isEqualTo(name);
    assertHas(name, CBOR.readTree(serialization.serialize(read).get()), fields);
  }

  /** Fields may be added, but not removed or changed. */
  private static void assertHas(String where, JsonNode written, JsonNode released) {
    if (released.isObject()) {
      released
          .properties()
          .forEach(
              f -> assertHas(where + "." + f.getKey(), written.path(f.getKey()), f.getValue()));
    } else if (released.isArray()) {
      assertThat(written).as(where).hasSameSizeAs(released);
      for (int i = 0; i < released.size(); i++) {
        assertHas(where + "[" + i + "]", written.get(i), released.get(i));
      }
    } else {
      assertThat(written).as(where).isEqualTo(released);
    }
  }

  @Test
  void everyControlMessageShouldHaveANameAndEveryReleasedOneAnExample() throws Exception {
    Path classes =
        Path.of(ControlMessage.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    TreeSet<String> names = new TreeSet<>();
    try (Stream<Path> files = Files.walk(classes)) {
      for (Path file : files.filter(f -> f.toString().endsWith(".class")).toList()) {
        String name = classes.relativize(file).toString().replace('/', '.');
        Class<?> type =
            Class.forName(name.substring(0, name.length() - 6), false, getClass().getClassLoader());
        if (ControlMessage.class.isAssignableFrom(type) && !type.isInterface()) {
          names.add(WireNames.of(type));
        }
      }
    }
    TreeSet<String> released = new TreeSet<>();
    for (String line : released()) {
      released.add(JSON.readTree(line).get("name").asText());
    }
    assertThat(names).containsAll(released).hasSizeGreaterThan(20);
    assertThat(released)
        .containsAll(names.stream().filter(n -> n.startsWith("org.estafette.")).toList());
  }

  @Test
  void servicesShouldBeFoundUnderTheirReleasedKeys() {
    assertThat(List.of(ServerMessage.KEY, FailoverNotice.KEY, ManagementLocator.KEY))
        .extracting(ReleasedMessagesTest::written)
        .containsExactly(
            "org.estafette.actor.node.ServerMessage estafette-server",
            "org.estafette.actor.node.Succession$Message estafette-standby",
            "org.estafette.actor.node.RunSign$Message estafette-management");
  }

  /** The key as the receptionist sends it to other nodes. */
  private static String written(ServiceKey<?> key) {
    Serializer writer = serialization.findSerializerFor(key);
    return Serializers.manifestFor(writer, key)
        + " "
        + new String(writer.toBinary(key), StandardCharsets.UTF_8);
  }

  @Test
  void nodesShouldHaveTheNamesAndRolesThatOthersLookFor() {
    assertThat(system.name()).isEqualTo("estafette");
    assertThat(DescriptionActor.NAME).as("akka://estafette@HOST:PORT/user/…").isEqualTo("door");
    assertThat(FailoverNotice.SERVER).isEqualTo("server");
    assertThat(FailoverNotice.LAUNCHER).isEqualTo("launcher");
    assertThat(WorkerRole.clusterRole("local-1")).isEqualTo("key-local-1");
  }

  /** Akka rejects a node whose split-brain strategy differs from the cluster's. */
  @Test
  void theSplitBrainStrategyShouldMatchTheRelease() {
    Config cluster = system.settings().config().getConfig("akka.cluster");
    assertThat(cluster.getString("downing-provider-class"))
        .isEqualTo("akka.cluster.sbr.SplitBrainResolverProvider");
    assertThat(cluster.getString("split-brain-resolver.active-strategy"))
        .isEqualTo("keep-majority");
  }
}
