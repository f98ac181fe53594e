package org.estafette.format.hub;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.List;
import org.estafette.notice.Require;
import org.yaml.snakeyaml.DumperOptions.FlowStyle;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * Parses a stranger's YAML into maps, lists and text. No tag constructs an object, and scalars stay
 * as written, because subsets have names such as {@code no} and {@code 1.10}.
 */
final class UntrustedYaml {
  /** The limit on a document's characters, both as written and with every alias expanded. */
  private static final int MAX_SIZE = 3_000_000;

  private static final int MAX_DEPTH = 40;
  private static final int MAX_QUOTED = 80;

  private int size;

  private UntrustedYaml() {}

  /**
   * Parses one document.
   *
   * @throws IllegalArgumentException if it is not valid YAML, or too large or too deep
   */
  static JsonNode parse(String yaml) {
    checkSize(yaml.length());
    LoaderOptions options = new LoaderOptions();
    options.setNestingDepthLimit(MAX_DEPTH);
    // The size of their expansion limits aliases better than their number does.
    options.setMaxAliasesForCollections(Integer.MAX_VALUE);
    try {
      ParserImpl parser = new ParserImpl(new StreamReader(yaml), options);
      Node root = new Composer(parser, new Resolver(), options).getSingleNode();
      return root == null ? MissingNode.getInstance() : new UntrustedYaml().convert(root, 0);
    } catch (MarkedYAMLException e) {
      throw new IllegalArgumentException(
          quote(yaml, e.getProblemMark()) + " (expected valid YAML: " + e.getProblem() + ")", e);
    } catch (YAMLException e) {
      throw new IllegalArgumentException("unreadable YAML (" + e.getMessage() + ")", e);
    }
  }

  private JsonNode convert(Node node, int depth) {
    Require.argument(
        depth <= MAX_DEPTH,
        "aliases that nest too deeply (expected at most " + MAX_DEPTH + " levels)");
    size += 1 + (node instanceof ScalarNode text ? text.getValue().length() : 0);
    checkSize(size);
    return switch (node) {
      case MappingNode map -> map(map, depth + 1);
      case SequenceNode list -> list(list, depth + 1);
      default -> scalar((ScalarNode) node);
    };
  }

  private JsonNode map(MappingNode node, int depth) {
    // SnakeYAML takes the pattern in [?.csv] for a key.
    Mark start = node.getStartMark();
    Require.argument(
        node.getFlowStyle() != FlowStyle.FLOW || start.getBuffer()[start.getPointer()] != '?',
        "a \"?\" in brackets (expected a pattern in quotes)");
    ObjectNode map = JsonNodeFactory.instance.objectNode();
    for (NodeTuple entry : node.getValue()) {
      String key = convert(entry.getKeyNode(), depth).asText();
      JsonNode value = convert(entry.getValueNode(), depth);
      if (entry.getKeyNode().getTag().equals(Tag.MERGE)) {
        for (JsonNode merged : value.isArray() ? value : List.of(value)) {
          merged.forEachEntry(map::putIfAbsent);
        }
      } else if (!value.isMissingNode()) {
        map.set(key, value);
      }
    }
    return map;
  }

  private JsonNode list(SequenceNode node, int depth) {
    ArrayNode list = JsonNodeFactory.instance.arrayNode();
    node.getValue().forEach(item -> list.add(convert(item, depth)));
    return list;
  }

  private static JsonNode scalar(ScalarNode node) {
    String text = node.getValue();
    return switch (node.getScalarStyle()) {
      case PLAIN -> text.isEmpty() ? MissingNode.getInstance() : TextNode.valueOf(text);
      // A long path may stand in a block, whose last line break is no part of it.
      case FOLDED, LITERAL -> TextNode.valueOf(text.strip());
      default -> TextNode.valueOf(text);
    };
  }

  private static void checkSize(int size) {
    Require.argument(
        size <= MAX_SIZE,
        "too much YAML (expected at most " + MAX_SIZE + " characters, with aliases expanded)");
  }

  /** The line in which an error begins. */
  private static String quote(String yaml, Mark error) {
    String line = yaml.lines().skip(error.getLine()).findFirst().orElse("").strip();
    int[] head = line.codePoints().limit(MAX_QUOTED).toArray();
    return head.length == 0 ? "an unfinished value" : '"' + new String(head, 0, head.length) + '"';
  }
}
