package org.estafette.extension.stages;

import akka.actor.typed.javadsl.ActorContext;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.estafette.actor.stage.StageActor;
import org.estafette.actor.stage.StageSetup;
import org.estafette.actor.stage.StageThreads;
import org.estafette.actor.worker.WorkerListener;
import org.estafette.training.feature.stages.ConfiguredStages;
import org.estafette.training.feature.stages.LocalStages;
import org.estafette.training.feature.stages.StageParts;
import org.estafette.training.run.RunParts;
import org.estafette.training.transport.TensorPort;

/** The stage hosts in the coordinator's JVM, which take the place of its workers. */
final class OwnStages implements AutoCloseable {
  private final StageThreads threads = new StageThreads();
  private final List<StageParts> opened = new CopyOnWriteArrayList<>();

  void start(ActorContext<?> context, RunParts run, LocalStages local, TensorPort port) {
    for (int i = 0; i < local.count(); i++) {
      opened.add(ConfiguredStages.of(run).newHost(local, i));
    }
    for (int i = 0; i < opened.size(); i++) {
      StageParts parts = opened.get(i);
      Runnable _ =
          StageActor.spawn(
              context,
              new StageSetup(
                  "local-" + i,
                  NodeStage.factsOf(parts, "same process"),
                  parts,
                  port,
                  threads,
                  _ -> {}, // The coordinator shows the chain as a whole.
                  WorkerListener.NONE));
    }
  }

  @Override
  public void close() {
    threads.end();
    opened.forEach(StageParts::close);
  }
}
