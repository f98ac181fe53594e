package org.estafette.format.wrong;

import com.typesafe.config.Config;

/** Breaks a rule on purpose. */
record KnowsHocon(Config config) {}
