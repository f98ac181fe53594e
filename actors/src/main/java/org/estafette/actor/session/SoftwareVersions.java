package org.estafette.actor.session;

import java.util.Map;
import java.util.TreeMap;
import org.estafette.actor.protocol.ProtocolVersion;

public final class SoftwareVersions {
  private SoftwareVersions() {}

  public static String own() {
    return ProtocolVersion.RELEASE;
  }

  static Map<String, String> all() {
    Map<String, String> versions = new TreeMap<>();
    versions.put("estafette", own());
    versions.put("akka", akka.Version.current());
    versions.put("aeron", io.aeron.AeronVersion.VERSION);
    return versions;
  }
}
