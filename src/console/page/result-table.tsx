import type { JSX } from "preact";
import type { ResultColumn } from "../../job/result.js";
import type { ShownTable } from "../../service/operations/tables.js";
import { count, visible } from "./format.js";
import { Grid } from "./parts.js";

const isNumber = ({ type }: ResultColumn): boolean => type === "i64" || type === "f64";

interface ResultTableProps {
  readonly table: ShownTable;
  readonly label?: string;
}

/** Values are shown as `logmr query` prints them. */
export const ResultTable = ({
  table: { columns, rows, totalRows },
  label = "Result",
}: ResultTableProps): JSX.Element => (
  <div class="result-table">
    <Grid label={label}>
      <thead>
        <tr>
          {columns.map((column) => (
            <th key={column.name} scope="col" class={isNumber(column) ? "right" : ""}>
              {visible(column.name)}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map((row) => (
          <tr key={row}>
            {columns.map((column, index) => (
              <td key={column.name} class={isNumber(column) ? "right" : "text"}>
                {typeof row[index] === "string" ? visible(row[index]) : <span class="muted">NULL</span>}
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </Grid>
    {rows.length < totalRows && (
      <p class="page-empty">
        These are the first {count(rows.length)} of {count(totalRows)} rows.
      </p>
    )}
  </div>
);
