package org.estafette.fuzz;

import java.util.List;
import java.util.Locale;
import org.estafette.actor.gateway.ControlFuzz;
import org.estafette.actor.gateway.GuestFrameFuzz;
import org.estafette.actor.https.HttpsFuzz;
import org.estafette.actor.manage.HttpFuzz;
import org.estafette.channel.FrameFuzz;
import org.estafette.format.data.file.ChatFuzz;
import org.estafette.format.hub.HubFuzz;
import org.estafette.format.tokenizer.TemplateFuzz;
import org.estafette.training.checkpoint.SafetensorsFuzz;
import org.estafette.training.files.ManifestFuzz;
import org.estafette.training.invitation.InvitationFuzz;
import org.estafette.training.invitation.NodeKeysFuzz;
import org.estafette.training.transport.PacketFuzz;

/** The fuzz targets; {@code dev/fuzz TARGET} takes these names in lower case. */
public enum FuzzTarget {
  FRAME(FrameFuzz.class, FrameFuzz::fuzzerTestOneInput, FrameFuzz::seeds),
  UPDATE(UpdateFuzz.class, UpdateFuzz::fuzzerTestOneInput, UpdateFuzz::seeds),
  PUSH(PushFuzz.class, PushFuzz::fuzzerTestOneInput, PushFuzz::seeds),
  SAFETENSORS(SafetensorsFuzz.class, SafetensorsFuzz::fuzzerTestOneInput, SafetensorsFuzz::seeds),
  CONFIG(ConfigFuzz.class, ConfigFuzz::fuzzerTestOneInput, ConfigFuzz::seeds),
  HTTP(HttpFuzz.class, HttpFuzz::fuzzerTestOneInput, HttpFuzz::seeds),
  INVITATION(InvitationFuzz.class, InvitationFuzz::fuzzerTestOneInput, InvitationFuzz::seeds),
  HTTPS(HttpsFuzz.class, HttpsFuzz::fuzzerTestOneInput, HttpsFuzz::seeds),
  MANIFEST(ManifestFuzz.class, ManifestFuzz::fuzzerTestOneInput, ManifestFuzz::seeds),
  KEYS(NodeKeysFuzz.class, NodeKeysFuzz::fuzzerTestOneInput, NodeKeysFuzz::seeds),
  CONTROL(ControlFuzz.class, ControlFuzz::fuzzerTestOneInput, ControlFuzz::seeds),
  GUESTFRAME(GuestFrameFuzz.class, GuestFrameFuzz::fuzzerTestOneInput, GuestFrameFuzz::seeds),
  PACKET(PacketFuzz.class, PacketFuzz::fuzzerTestOneInput, PacketFuzz::seeds),
  CHAT(ChatFuzz.class, ChatFuzz::fuzzerTestOneInput, ChatFuzz::seeds),
  TEMPLATE(TemplateFuzz.class, TemplateFuzz::fuzzerTestOneInput, TemplateFuzz::seeds),
  HUB(HubFuzz.class, HubFuzz::fuzzerTestOneInput, HubFuzz::seeds);

  /** Accepts any bytes; throws only if it finds a bug. */
  @FunctionalInterface
  interface Input {
    void accept(byte[] data) throws Exception;
  }

  final Class<?> type;
  final Input input;
  private final java.util.function.Supplier<List<byte[]>> seeds;

  FuzzTarget(Class<?> type, Input input, java.util.function.Supplier<List<byte[]>> seeds) {
    this.type = type;
    this.input = input;
    this.seeds = seeds;
  }

  /** Valid inputs, and interesting ones found by fuzzing. */
  List<byte[]> seeds() {
    return seeds.get();
  }

  String key() {
    return name().toLowerCase(Locale.ROOT);
  }
}
