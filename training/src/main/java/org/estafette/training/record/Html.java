package org.estafette.training.record;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Builds HTML. Text is escaped. */
final class Html {
  private final StringBuilder out = new StringBuilder();

  /** Adds markup unchanged. */
  Html raw(String markup) {
    out.append(markup);
    return this;
  }

  /** Adds escaped text. */
  Html text(String text) {
    out.append(escape(text));
    return this;
  }

  /**
   * Adds a table.
   *
   * @param heads column headers; those of numeric columns begin with #
   * @param rows cells as markup, made by {@link #escape} or {@link #code}
   */
  Html table(List<String> heads, List<List<String>> rows) {
    raw("<div class=scroll><table><thead><tr>");
    for (String head : heads) {
      raw(head.startsWith("#") ? "<th class=n>" : "<th>").text(head.replaceFirst("^#", ""));
      raw("</th>");
    }
    raw("</tr></thead><tbody>");
    for (List<String> row : rows) {
      raw("<tr>");
      for (int i = 0; i < row.size(); i++) {
        raw(heads.get(i).startsWith("#") ? "<td class=n>" : "<td>").raw(row.get(i)).raw("</td>");
      }
      raw("</tr>");
    }
    return raw("</tbody></table></div>");
  }

  /** The same for cells of plain text. */
  Html textTable(List<String> heads, List<List<String>> rows) {
    return table(heads, rows.stream().map(row -> row.stream().map(Html::escape).toList()).toList());
  }

  /**
   * A link to a file.
   *
   * @param folder URL of its folder; empty for the page's own
   * @param path of the file below it, which is also the text
   */
  static String link(String folder, String path) {
    String address = folder + (folder.isEmpty() ? "" : "/") + address(path);
    return "<a href=\"" + escape(address) + "\">" + code(path) + "</a>";
  }

  /** URL-encodes a relative path. */
  static String address(String path) {
    return URLEncoder.encode(path.replace('\\', '/'), StandardCharsets.UTF_8)
        .replace("%2F", "/")
        .replace("+", "%20");
  }

  static String code(String text) {
    return "<code>" + escape(text) + "</code>";
  }

  static String escape(String text) {
    return text.replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\"", "&quot;")
        .replace("'", "&#39;");
  }

  @Override
  public String toString() {
    return out.toString();
  }
}
