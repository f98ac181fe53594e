package org.estafette.bench.wrong;

/** A benchmark that an algorithm depends on. Never run. */
public final class Measured {}
