package org.estafette.actor.region;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import com.typesafe.config.ConfigFactory;
import java.util.List;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.estafette.training.record.Metric;
import org.junit.jupiter.api.Test;

final class RegionMessagesTest {
  @Test
  void aReportShouldSurviveSerialization() {
    RegionReport report =
        new RegionReport(
            1,
            2,
            List.of(
                new RegionReport.Push(3, 4, 5, 6, 0.5, 2.5, 1, 0.25, null, ""),
                new RegionReport.Push(3, 5, 0, 0, 0, Double.NaN, 0, 0, Refusal.DIVERGED, "NaN")),
            List.of(new RegionReport.Note(3, Metric.Kind.QUARANTINED, "why")),
            new ServerMessage.OpenRound(1, 2, 3, 0.5, 0));
    ActorSystem system =
        ActorSystem.create(
            "messages",
            ConfigFactory.parseString("akka { actor.provider = local, loglevel = OFF }")
                .withFallback(ConfigFactory.parseResources("estafette-akka.conf"))
                .withFallback(ConfigFactory.load()));
    try {
      Serialization wire = SerializationExtension.get(system);
      byte[] sent = wire.serialize(report).get();
      int serializer = wire.findSerializerFor(report).identifier();
      assertThat(wire.deserialize(sent, serializer, RegionReport.class.getName()).get())
          .isEqualTo(report);
    } finally {
      var _ = system.terminate();
    }
  }

  @Test
  void aRegionsServerShouldBeNamedAfterItsNumber() {
    assertThat(PeerId.subserver(7)).hasToString("region-7");
    assertThat(PeerId.named("region-7")).contains(PeerId.subserver(7));
    assertThat(PeerId.named("region-1000")).isEmpty();
  }
}
