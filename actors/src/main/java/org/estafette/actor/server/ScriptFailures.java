package org.estafette.actor.server;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.training.record.summary.FindingKind;
import org.estafette.training.record.summary.Verdict;

/** Tracks, by the workers' keys, which scripts have failed and which will be restarted. */
final class ScriptFailures {
  private record Failure(String worker, String why) {
    Failure {
      why = why.replaceFirst("\\.$", ""); // It ends a sentence of the verdict.
    }
  }

  private final Set<String> seen = new HashSet<>();
  private final Set<String> guests = new HashSet<>();
  private final Set<String> restarting = new HashSet<>();
  private final Map<String, Failure> givenUp = new LinkedHashMap<>();
  private final Map<String, Failure> afterLoop = new LinkedHashMap<>();

  private final boolean ownScripts;

  /**
   * @param ownScripts whether the run starts scripts itself
   */
  ScriptFailures(boolean ownScripts) {
    this.ownScripts = ownScripts;
  }

  void registered(String key, boolean guest) {
    if (guest) {
      guests.add(key);
    } else {
      guests.remove(key);
    }
    seen.add(key);
    restarting.remove(key);
    givenUp.remove(key);
  }

  /** Records an unexpected departure. The run restarts the workers that it has started itself. */
  void lost(String key) {
    if (RegisteredWorker.startedByRun(key) && !givenUp.containsKey(key)) {
      restarting.add(key);
    }
  }

  /**
   * A worker's process has failed.
   *
   * @param worker its name for users
   */
  void failed(String key, String worker, String why, boolean forGood) {
    seen.add(key);
    if (forGood) {
      restarting.remove(key);
      givenUp.put(key, new Failure(worker, why));
    } else {
      restarting.add(key);
    }
  }

  /** Records a failure in the code after the script's loop. */
  void failedAfterLoop(String key, String worker, String why) {
    afterLoop.put(key, new Failure(worker, why));
  }

  /** A script that ends well cancels the failure of its predecessor with the same key. */
  void succeeded(String key) {
    afterLoop.remove(key);
  }

  /** Another loop has begun, so no failure so far was that of the code after the last one. */
  void trainingGoesOn() {
    afterLoop.clear();
  }

  boolean hasFailedAfterLoop(String key) {
    return afterLoop.containsKey(key);
  }

  boolean isGuest(String key) {
    return guests.contains(key);
  }

  /** Whether a script that the run starts itself has yet to register. */
  boolean ownIsStarting() {
    return restarting.stream().anyMatch(RegisteredWorker::startedByRun)
        || (ownScripts && seen.stream().noneMatch(RegisteredWorker::startedByRun));
  }

  int givenUp() {
    return givenUp.size();
  }

  /**
   * The number of scripts that are starting: replacements, and the run's own that have not joined.
   */
  int starting(int configured) {
    boolean hasOwn = seen.stream().anyMatch(RegisteredWorker::startedByRun);
    return restarting.size() + (hasOwn ? Math.max(0, configured - seen.size()) : 0);
  }

  /**
   * @param queued whether the other workers have taken the batches of those that failed
   */
  List<Verdict.Finding> findings(boolean queued) {
    List<Verdict.Finding> findings = new ArrayList<>();
    // This finding fails the run, so a guest's failure counts only as that of a worker.
    Map<String, Failure> ofOwner = new LinkedHashMap<>(afterLoop);
    ofOwner.keySet().removeAll(guests);
    ofOwner.values().stream()
        .limit(1)
        .forEach(first ->
            findings.add(
                FindingKind.SCRIPT_FAILED.of(
                    "Training is complete up to the end of the script's loop, but the code after it"
                        + " has failed in "
                        + (ofOwner.size() > 1 ? ofOwner.size() + " workers" : first.worker())
                        + ": "
                        + first.why()
                        + ". The checkpoint has the trained model.")));
    List<Failure> others =
        givenUp.entrySet().stream()
            .filter(e -> !ofOwner.containsKey(e.getKey()))
            .map(Map.Entry::getValue)
            .toList();
    if (!others.isEmpty()) {
      findings.add(
          FindingKind.WORKER_FAILED.of(
              (others.size() > 1
                      ? others.size() + " workers have"
                      : others.getFirst().worker() + " has")
                  + " failed for good"
                  + (queued ? "" : ", and the rest of that part of the data was left out")
                  + ": "
                  + others.getFirst().why()
                  + "."));
    }
    return findings;
  }
}
