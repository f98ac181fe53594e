package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.estafette.cli.train.TrainCommand;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

final class OptionNamesTest {
  @Test
  void aKeyThatIsUsedAsAWordShouldNotBecomeAnOption() {
    CommandLine.ParseResult typed = new CommandLine(new TrainCommand()).parseArgs("--tokens", "9");
    assertThat(OptionNames.in("the data's tokens = 7, but tokens = 9", typed))
        .isEqualTo("the data's tokens = 7, but --tokens 9");
  }
}
