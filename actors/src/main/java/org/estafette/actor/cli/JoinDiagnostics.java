package org.estafette.actor.cli;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.estafette.actor.cluster.JoinCheck;
import org.estafette.actor.config.ConfigReader;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.discovery.AddressProbe;
import org.estafette.actor.discovery.AddressSource;
import org.estafette.actor.discovery.AddressSources;
import org.estafette.actor.discovery.HostPort;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.discovery.LocalAddress;
import org.estafette.actor.discovery.LookupException;
import org.estafette.actor.discovery.ProbeResult;
import org.jspecify.annotations.Nullable;

/** The part of {@code doctor} that checks whether this machine can join a cluster. */
final class JoinDiagnostics {
  private static final int PROBE_MILLIS = 3000;

  /** Receives the findings. */
  interface Listener {
    void report(boolean ok, String what, String found);
  }

  private JoinDiagnostics() {}

  /**
   * @param where as for {@code node --join}
   * @param host address of this node; "auto" for the one from which the cluster is reached
   * @param conf configuration of this node; null for the defaults
   * @param settings of this node
   */
  static void diagnose(
      String where,
      String host,
      @Nullable Path conf,
      Map<String, String> settings,
      Listener listener) {
    RunConfig first = ConfigReader.read(conf, settings);
    List<HostPort> found;
    try (AddressSource source = AddressSources.parse(where, first.source())) {
      found = source.lookUp();
      listener.report(true, "addresses", found.toString());
    } catch (LookupException e) {
      listener.report(false, "addresses", String.valueOf(e.getMessage()));
      return;
    }
    for (HostPort one : found) {
      diagnose(one, host, conf, settings, listener);
    }
  }

  private static void diagnose(
      HostPort one,
      String host,
      @Nullable Path conf,
      Map<String, String> settings,
      Listener listener) {
    String self;
    try {
      self = host.equals("auto") ? LocalAddress.towards(one) : host;
    } catch (JoinException e) {
      listener.report(false, one.toString(), String.valueOf(e.getMessage()));
      return;
    }
    Map<String, String> own = new LinkedHashMap<>(settings);
    own.put("cluster.host", TrainingOptions.quoted(self));
    own.putIfAbsent("akka.loglevel", "OFF");
    own.putIfAbsent("akka.stdout-loglevel", "OFF");
    RunConfig config = ConfigReader.read(conf, own);
    boolean tls = !config.security().keys().isEmpty();
    ProbeResult finding = new AddressProbe(self, tls, PROBE_MILLIS).probe(one);
    listener.report(finding.isOk(), "port", finding.sentence());
    if (finding.isOk()) {
      JoinCheck.of(one, self, config)
          .forEach(f ->
              listener.report(
                  f.isOk(),
                  f.kind() == ProbeResult.Kind.NO_TENSORS ? "tensors" : "coordinator",
                  f.sentence()));
    }
  }
}
