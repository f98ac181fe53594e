package org.estafette.extension.cores;

import com.google.auto.service.AutoService;
import java.util.Optional;
import org.estafette.training.engine.Engine;
import org.estafette.training.feature.core.CoreEngine;
import org.estafette.training.run.RunExtension;

/** Gives a run with a core model its engine. */
@AutoService(RunExtension.class)
public final class CoreRuns implements RunExtension {
  @Override
  public Optional<Engine> engine(Engine.Setup setup) {
    return setup.plan().engine().hasCore() ? Optional.of(new CoreEngine(setup)) : Optional.empty();
  }
}
