package org.estafette.training.process;

import java.util.Optional;

/** How a script's trainer reaches the run about the script's loops. */
public interface LoopContact {
  /** For a run that does not follow them. */
  LoopContact NONE =
      new LoopContact() {
        @Override
        public Optional<Place> place() {
          return Optional.empty();
        }

        @Override
        public LoopAnswer begin(ScriptLoop loop) {
          return LoopAnswer.NONE;
        }
      };

  /** A worker's slot, and the steps that the workers in that slot have taken before. */
  record Place(int slot, long steps) {}

  /** Empty unless the run follows the loops. */
  Optional<Place> place();

  /** Tells the run of a loop, and waits for its answer. */
  LoopAnswer begin(ScriptLoop loop);
}
