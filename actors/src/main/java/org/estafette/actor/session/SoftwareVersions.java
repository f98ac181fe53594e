package org.estafette.actor.session;

import java.util.Map;
import java.util.TreeMap;

/** The versions of Estafette and its main dependencies. */
public final class SoftwareVersions {
  private SoftwareVersions() {}

  /** The version in the jar's manifest, or the development version outside a jar. */
  public static String own() {
    String version = SoftwareVersions.class.getPackage().getImplementationVersion();
    return version == null ? "0.1.0-SNAPSHOT" : version;
  }

  static Map<String, String> all() {
    Map<String, String> versions = new TreeMap<>();
    versions.put("estafette", own());
    versions.put("akka", akka.Version.current());
    versions.put("aeron", io.aeron.AeronVersion.VERSION);
    return versions;
  }
}
