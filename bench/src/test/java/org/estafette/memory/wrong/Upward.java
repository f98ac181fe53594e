package org.estafette.memory.wrong;

import org.estafette.algorithm.wrong.KnowsTooMuch;

/** A memory class that depends on an algorithm, forming a cycle. Never run. */
public final class Upward {
  KnowsTooMuch algorithm;
}
