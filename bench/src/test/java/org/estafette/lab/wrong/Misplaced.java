package org.estafette.lab.wrong;

/** A class of the lab in another module. Never run. */
final class Misplaced {}
