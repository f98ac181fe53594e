/** Compares fine-tuning through the launcher with transformers, PEFT, TRL and llama.cpp. */
@NullMarked
package org.estafette.bench.finetune;

import org.jspecify.annotations.NullMarked;
