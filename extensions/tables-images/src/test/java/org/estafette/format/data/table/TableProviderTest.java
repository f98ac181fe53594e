package org.estafette.format.data.table;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Batching;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.table.TableDataset;
import org.estafette.notice.Notices;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TableProviderTest {
  private static final String CLEAN =
      """
      town,dose,cost,outcome
      Zürich,1.5,1200,ill
      Genève,,300,well
      Zürich,0.25,12000.5,well
      ,4,NA,ill
      """;

  @TempDir Path folder;
  private final List<String> notices = new ArrayList<>();
  private final Map<String, Object> options = new HashMap<>(Map.of("table.label", "outcome"));

  private Path file(String text) throws IOException {
    return file(text.getBytes(UTF_8));
  }

  private Path file(byte[] bytes) throws IOException {
    return Files.write(Files.createTempFile(folder, "table", ".csv"), bytes);
  }

  private OptionValues values() {
    return OptionValues.of(new TableProvider().methodInfo().options(), options);
  }

  private TableColumns describe(Path file) throws IOException {
    return TableProvider.ofSite(file.toString(), values(), Notices.asLines(notices::add));
  }

  private DatasetRequest request(Path file) {
    return new DatasetRequest(
        Map.of("path", file.toString()),
        1,
        1,
        7,
        new Partition.Iid(),
        values(),
        ReadProgress.NONE,
        notices::add,
        false,
        "runs",
        Batching.DEFAULT);
  }

  private TableDataset open(Path file) {
    return (TableDataset) new TableProvider().open(request(file));
  }

  private static String lines(int count, IntFunction<String> line) {
    return IntStream.range(0, count).mapToObj(line).collect(Collectors.joining("\n", "\n", "\n"));
  }

  @Test
  void numbersAreStandardisedCategoriesOneHotAndEmptyCellsNaN() throws IOException {
    TableColumns columns = describe(file("x,c,outcome\n1,a,no\n3,b,yes\n,?,no\n"));
    PredictionTable rows =
        new PredictionTable(
            file("c,x\nb,5\nN/A,1\na,-\n"), columns, values(), Notices.asLines(notices::add));

    float none = Float.NaN;
    assertThat(rows.features()).containsExactly(3, 0, 1, -1, none, none, none, 1, 0);
    assertThat(columns.classes()).containsExactly("no", "yes");
  }

  @Test
  void aTableAsSpreadsheetsSaveItIsTheCleanOne() throws IOException {
    String german =
        """
        Patients, by outcome;;;
        ;;;
        town;dose;cost;Outcome
        Zürich;1,5;1.200;ill
        Genève ;#NV;300 €;well

        Zürich;0,25;12.000,50;well
        ;4;-;ill
        Summe;5,75;13.500,50;4
        Exported on Monday;;;
        """
            .replace("\n", "\r\n");
    TableColumns clean = describe(file(CLEAN));
    List<byte[]> variants =
        List.of(
            german.getBytes(UTF_8),
            ("\uFEFFsep=;\r\n" + german).getBytes(UTF_8),
            ("\uFEFF" + german.replace(';', '\t')).getBytes(UTF_16LE),
            CLEAN
                .replace("1200,", "\"1,200\",")
                .replace("12000.5", "\"$12,000.50\"")
                .getBytes(UTF_8));

    for (byte[] variant : variants) {
      TableColumns read = describe(file(variant));
      assertThat(read.columns()).isEqualTo(clean.columns());
      assertThat(read.classes()).isEqualTo(clean.classes());
    }
    assertThat(notices).anyMatch(n -> n.contains("line 9") && n.contains("Summe"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          x;outcome/1.234;a/2.500;b          | line 2 has "1.234" in "x", and no other number tells
          x;outcome/1.5;a/2,5;b              | line 3 has "2,5" in "x", but line 2 has "1.5"
          x,outcome/1,5,a                    | line 2 has 3 cells (expected 2
          x,x,outcome/1,2,a                  | several columns are named "x"
          x,result/1,a                       | there is no column "outcome"
          x,outcome/1,a/"2,b/3,a             | line 3 is not valid CSV
          x,outcome                          | no rows
          x,outcome/1,/2,                    | is empty in all rows
          """)
  void whatCannotBeReadIsRefusedWithItsCause(String text, String cause) {
    assertThatThrownBy(() -> describe(file(text.replace('/', '\n')))).hasMessageContaining(cause);
  }

  @Test
  void aWesternTableNeedsItsEncoding() throws IOException {
    byte[] western = CLEAN.getBytes("windows-1252");

    assertThatThrownBy(() -> describe(file(western)))
        .hasMessageContainingAll("line 2", "data.encoding");
    TableColumns clean = describe(file(CLEAN));
    options.put("encoding", "windows-1252");
    assertThat(describe(file(western)).columns()).isEqualTo(clean.columns());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"Outcome,,,", "X1,X2,X3,Y"})
  void aRowAboveTheHeaderIsLeftOutAndNamed(String above) throws IOException {
    assertThat(describe(file(above + "\n" + CLEAN)).columns())
        .isEqualTo(describe(file(CLEAN)).columns());
    assertThat(notices).anyMatch(n -> n.contains("1 line above the header (\"" + above));
  }

  @Test
  void aWorkbookIsNamedAsOne() {
    assertThatThrownBy(() -> describe(file("PK\3\4\0\0"))).hasMessageContaining("sheet as CSV");
  }

  @Test
  void anOptionDecidesWhatAnAmbiguousMarkIs() throws IOException {
    options.put("table.decimal", "comma");

    assertThat(describe(file("x;outcome\n1.000;a\n3.000;b")).columns().getFirst().mean())
        .isEqualTo(2000);
  }

  @Test
  void aWordAmongNumbersIsRefusedUnlessItStandsForAnEmptyCell() throws IOException {
    Path file = file("x,outcome" + lines(30, i -> i + ".5," + i % 2) + "<0.5,1");

    assertThatThrownBy(() -> describe(file)).hasMessageContaining("line 32 has \"<0.5\" in \"x\"");
    options.put("table.missing", List.of("<0.5"));
    assertThat(describe(file).columns().getFirst().filled()).isEqualTo(30);
  }

  @Test
  void identifiersAndFreeTextAreLeftOutAndNamed() throws IOException {
    options.put("table.ignore", List.of("ward"));
    String rows =
        lines(40, i -> i + "," + 37 * i + ",p" + i + "," + i % 3 + "," + i % 5 + "," + i % 2);
    TableColumns columns = describe(file("no,PatientID,name,ward,acid,outcome" + rows));

    assertThat(columns.names()).containsExactly("acid");
    assertThat(columns.json(true)).doesNotContain("p1");
    assertThat(notices).singleElement().asString().contains("\"no\"", "PatientID", "name", "ward");
  }

  @Test
  void aMistypedColumnToIgnoreIsRefused() {
    options.put("table.ignore", List.of("twon"));

    assertThatThrownBy(() -> open(file(CLEAN))).hasMessageContaining("no column \"twon\"");
  }

  @Test
  void validationRowsHaveTheShareOfEachClassAndAreNotTrainedOn() throws IOException {
    options.put("validation", 0.2);
    TableDataset data = open(file("x,outcome" + lines(100, i -> i + ".5," + (i < 10))));
    Batch.Rows training = (Batch.Rows) data.newBatch(80);
    Batch.Rows validation = (Batch.Rows) data.newBatch(20);
    data.fill(training, 0, 0);
    data.fillValidation(validation, 0);

    assertThat(IntStream.of(validation.labels()).sum()).isEqualTo(2);
    assertThat(training.features()).doesNotHaveDuplicates().doesNotContain(validation.features());
    assertThat(IntStream.range(0, 80).mapToDouble(i -> training.features()[i]).sum())
        .isCloseTo(0, within(1e-4));
  }

  @Test
  void theUnionOfSitesIsThatOfTheirPooledRows() throws IOException {
    TableColumns a = describe(file("x,c,outcome\n1,p,a\n2,q,b\n"));
    TableColumns b = describe(file("Y,X,c,outcome\n7,10,r,b\n8,20,q,c\n9,40,q,c\n"));
    TableColumns pooled =
        describe(file("x,c,Y,outcome\n1,p,,a\n2,q,,b\n10,r,7,b\n20,q,8,c\n40,q,9,c\n"));

    assertThat(a.with(TableColumns.parse(b.json(true))))
        .usingRecursiveComparison()
        .withEqualsForType((x, y) -> Math.abs(x - y) < 1e-12, Double.class)
        .isEqualTo(pooled);
  }

  @Test
  void aSiteMayLackColumnsButHaveNoUnknownColumnCategoryOrClass() throws IOException {
    options.put("table.schema", describe(file(CLEAN)).json(false));

    TableDataset site = open(file("dose,outcome\n1,ill\n2,well\n3,ill"));
    assertThat(List.of(site.has(0, 0), site.has(0, 1), site.has(0, 2)))
        .containsExactly(false, true, false);
    assertThatThrownBy(() -> open(file("dose,pulse,outcome\n1,60,ill\n2,70,well")))
        .hasMessageContaining("the run has no column \"pulse\"");
    assertThatThrownBy(() -> open(file("town,outcome\nZürich,ill\nBern,well")))
        .hasMessageContaining("line 3 has \"Bern\" in \"town\"");
    assertThatThrownBy(() -> open(file("dose,outcome\n1,ill\n2,dead")))
        .hasMessageContaining("line 3 has \"dead\" in \"outcome\"");
  }

  @Test
  void predictionsKeepTheFilesFormAndHoldNoFormula() throws IOException {
    Path file = file("remark;dose;town\n=1+1;-0,5;Bern\n\"a,@b\";2;\u001b[2J\n");
    PredictionTable table =
        new PredictionTable(file, describe(file(CLEAN)), values(), Notices.asLines(notices::add));
    StringWriter out = new StringWriter();
    table.write(new float[] {0.25f, 0.75f, 1, 0}, out);

    assertThat(out.toString().lines())
        .containsExactly(
            "remark;dose;town;predicted_outcome;probability_ill;probability_well",
            "'=1+1;-0,5;Bern;well;0,2500;0,7500",
            "\"a,@b\";2;\\u001b[2J;ill;1,0000;0,0000");
    assertThat(String.join("\n", notices))
        .contains("\"Bern\"", "\"remark\"", "lacks \"cost\"")
        .doesNotContain("\u001b");
  }

  @Test
  void aFewCommentsAreNoCategories() throws IOException {
    String rows = lines(40, i -> i % 7 + "," + (i < 8 ? "call Ann " + i : "") + "," + i % 2);

    assertThat(describe(file("x,comment,outcome" + rows)).json(true)).doesNotContain("Ann");
    assertThat(notices).singleElement().asString().contains("comment", "no text occurs twice");
  }

  @Test
  void sumsWithoutAWordAreLeftOutAndAClassOfOneRowIsNamed() throws IOException {
    String rows = "x;outcome" + lines(10, i -> i + ",5;" + i % 2);

    assertThat(describe(file(rows + "50;5")).classes()).containsExactly("0", "1");
    assertThat(notices).singleElement().asString().contains("a total", "line 12");
    assertThat(describe(file(rows + "49;5")).rows()).isEqualTo(11);
    assertThat(notices.getLast()).contains("a single row: \"5\"");
  }

  @Test
  void everyRowThatCanBeDataIsPredicted() throws IOException {
    TableColumns run = describe(file(CLEAN));
    for (String last : List.of("average,1,2", "Total hip replacement,1,2", "Bad Ems,,")) {
      Path file = file("town,dose,cost\nZürich,1,2\n" + last);
      assertThat(new PredictionTable(file, run, values(), Notices.asLines(notices::add)).rows())
          .isEqualTo(2);
    }
    Path total = file("dose,cost\n1,2\nTotal,2");
    assertThat(new PredictionTable(total, run, values(), Notices.asLines(notices::add)).rows())
        .isEqualTo(1);
  }

  @Test
  void aCommaInAnotherColumnDoesNotMakeThousandsInACommaSeparatedFile() throws IOException {
    Path file = file("density,teeth,outcome\n1.020,\"1,3\",a\n1.040,all,b");

    assertThat(describe(file).columns().getFirst().mean()).isCloseTo(1.03, within(1e-9));
  }

  @Test
  void blankRowsDoNotCountTowardsTheLimit() throws IOException {
    String blank = (",".repeat(999) + "\n").repeat(TableCells.MAX_CELLS / 1000 + 1);

    assertThat(describe(file("x,outcome" + lines(30, i -> "1," + i % 2) + blank)).rows())
        .isEqualTo(30);
  }
}
