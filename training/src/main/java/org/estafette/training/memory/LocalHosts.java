package org.estafette.training.memory;

import java.util.Map;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.Settings;

/**
 * The hosts that the coordinator's machine starts in place of workers. Each computes a part of the
 * model, and an extension says which.
 */
public interface LocalHosts {
  /** How many there are; 0 if all of them are to join. */
  int count();

  /** What users call one of them. Its plural must end in s. */
  String noun();

  /** The settings that keep a host in a process of its own within its share of the machine. */
  Map<String, String> settingsOfProcess();

  /** What the run has to change for them. */
  Settings settingsOfRun(RunConfig config);
}
