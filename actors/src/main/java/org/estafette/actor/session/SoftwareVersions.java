package org.estafette.actor.session;

import java.util.Map;
import java.util.TreeMap;
import org.estafette.actor.protocol.ProtocolVersion;

/** The versions of Estafette and its main dependencies. */
public final class SoftwareVersions {
  private SoftwareVersions() {}

  /** The version in the jar's manifest, or the development version outside a jar. */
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
