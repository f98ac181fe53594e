package org.estafette.cli;

import java.util.List;

/** The commands or options that serve one task, in the order of {@code --help}. */
record HelpGroup<T>(String heading, List<T> members) {}
