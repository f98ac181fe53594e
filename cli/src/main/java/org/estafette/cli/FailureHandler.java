package org.estafette.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.discovery.PortInUseException;
import org.estafette.cache.NoRoomException;
import org.estafette.cache.UserCache;
import org.estafette.channel.ChannelException;
import org.estafette.cli.client.RefusedException;
import org.estafette.cli.client.UnreachableException;
import org.estafette.cli.node.NodeCommand;
import org.estafette.cli.node.ServerCommand;
import org.estafette.cli.process.ExitStatus;
import org.estafette.cli.process.Failures;
import org.estafette.cli.process.RunFailedException;
import org.estafette.cli.train.SimulateCommand;
import org.estafette.cli.train.SweepCommand;
import org.estafette.cli.train.TrainCommand;
import org.estafette.device.DeviceLostException;
import org.estafette.device.DeviceMemoryException;
import org.estafette.format.ModelFileException;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.notice.Texts;
import org.estafette.training.checkpoint.ServerGenerations;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Secrets;
import org.estafette.training.process.ProcessFailure;
import org.estafette.training.record.PlainText;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/** Prints one clear message for each failure and returns its documented exit status. */
final class FailureHandler implements CommandLine.IExecutionExceptionHandler {
  @Override
  public int handleExecutionException(
      Exception thrown, CommandLine command, CommandLine.ParseResult parsed) {
    Throwable cause = Failures.cause(thrown);
    ExitStatus status = status(cause);
    System.err.println(
        Failures.PREFIX + PlainText.lines(Secrets.hidden(message(cause, status, command))));
    if (status == ExitStatus.UNEXPECTED) {
      LoggerFactory.getLogger(FailureHandler.class).error("unexpected", cause);
      if (Boolean.getBoolean("estafette.stacktraces")) {
        StringWriter trace = new StringWriter();
        cause.printStackTrace(new PrintWriter(trace));
        System.err.print(Secrets.hidden(trace.toString()));
      } else {
        System.err.println(
            "  (ESTAFETTE_OPTS=-Destafette.stacktraces=true prints the stack trace)");
      }
    }
    return status.code();
  }

  private static ExitStatus status(Throwable t) {
    return switch (t) {
      case ConfigException e -> ExitStatus.USAGE;
      case CommandLine.ParameterException e -> ExitStatus.USAGE;
      case UnreadableDataException e -> ExitStatus.DATA;
      case ModelFileException e -> ExitStatus.CHECKPOINT;
      case JsonProcessingException e -> ExitStatus.CHECKPOINT;
      case PortInUseException e -> ExitStatus.PORT;
      case ChannelException e -> ExitStatus.CHANNEL;
      case RunFailedException e -> ExitStatus.RUN;
      case ProcessFailure e -> ExitStatus.RUN;
      case DeviceLostException e -> ExitStatus.RUN;
      case DeviceMemoryException e -> ExitStatus.RUN;
      case ServerGenerations.SupersededException e -> ExitStatus.RUN;
      case UnreachableException e -> ExitStatus.UNREACHABLE;
      case RefusedException e -> ExitStatus.REFUSED;
      case JoinException e -> ExitStatus.JOIN;
      case IOException e when diskFull(e) -> ExitStatus.RUN;
      case IOException e -> ExitStatus.DATA;
      default -> ExitStatus.UNEXPECTED;
    };
  }

  private static boolean diskFull(Throwable t) {
    return t instanceof NoRoomException.BeyondDisk
        || NoRoomException.isFullDisk(String.valueOf(t.getMessage()));
  }

  private static String message(Throwable t, ExitStatus status, CommandLine command) {
    String text = t.getMessage();
    if (diskFull(t)) {
      return text + ": " + afterFullDisk(command.getCommand());
    }
    if (status == ExitStatus.UNEXPECTED || text == null) {
      return t.toString();
    }
    CommandLine.ParseResult typed = command.getParseResult();
    return typed == null ? text : OptionNames.in(text, typed);
  }

  /** Only the machine with the run's folder has something to resume. */
  private static String afterFullDisk(Object command) {
    if (command instanceof TrainCommand
        || command instanceof ServerCommand
        || command instanceof SimulateCommand
        || command instanceof SweepCommand) {
      return Texts.format(
          "free up space for the run's folder, then continue with --resume. If the cache %s shares"
              + " its disk, `estafette cache` shows what that takes, and %s moves it",
          UserCache.folder(), UserCache.VARIABLE);
    }
    return command instanceof NodeCommand
        ? "free up space on this machine, then start the node again"
        : "free up space, then try again";
  }
}
