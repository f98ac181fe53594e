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
      var facts = NodeStage.factsOf(parts, "same process");
      // It tells nothing, because the coordinator shows the chain as a whole.
      var setup =
          new StageSetup("local-" + i, facts, parts, port, threads, _ -> {}, WorkerListener.NONE);
      Runnable _ = StageActor.spawn(context, setup);
    }
  }

  @Override
  public void close() {
    threads.end();
    opened.forEach(StageParts::close);
  }
}
