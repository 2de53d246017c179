"""Writes all samples here but libreoffice.xlsx. Run it in this folder, with pyarrow, pandas, duckdb and openpyxl."""

import datetime as dt
from decimal import Decimal

import duckdb
import openpyxl
import pandas as pd
import pyarrow as pa
import pyarrow.parquet as pq
from openpyxl.utils.datetime import CALENDAR_MAC_1904

types = pa.table(
    {
        "id": pa.array([2**63 - 1, -(2**53) - 1, None], pa.int64()),
        "unsigned": pa.array([2**64 - 1, 0, None], pa.uint64()),
        "price": pa.array(
            [Decimal("12345678901234567890.10"), Decimal("-0.05"), None], pa.decimal128(22, 2)
        ),
        "at": pa.array([1709210096123456789, -1, None], pa.timestamp("ns")),
        "utc": pa.array([1709210096000, 0, None], pa.timestamp("ms", tz="Europe/Vienna")),
        "day": pa.array([dt.date(2024, 2, 29), dt.date(1, 1, 1), None]),
        "time": pa.array([dt.time(12, 30, 0, 250), dt.time(0, 0), None]),
        "ratio": pa.array([0.1, float("nan"), None], pa.float32()),
        "town": pa.array(["Łódź", "", None]).dictionary_encode(),
        "bytes": pa.array([b"\x00\xff", b"text", None]),
        "list": pa.array([[Decimal("1.50"), None], [], None], pa.list_(pa.decimal128(5, 2))),
        "struct": pa.array([{"on": dt.date(2024, 1, 2), "by": "Ada"}, {}, None]),
        "map": pa.array([[("a", 1)], [], None], pa.map_(pa.string(), pa.int64())),
    }
)
pq.write_table(types, "snappy.parquet", compression="snappy", store_schema=False)
pq.write_table(
    types,
    "zstd.parquet",
    compression="zstd",
    data_page_version="2.0",
    store_decimal_as_integer=True,
    store_schema=False,
)
pq.write_table(types, "gzip.parquet", compression="gzip", row_group_size=2, store_schema=False)
pq.write_table(types.select(["id"]), "brotli.parquet", compression="brotli")
pq.write_table(types.select(["at"]), "int96.parquet", use_deprecated_int96_timestamps=True)
pq.write_table(
    pa.table({"text": ["x" * 200] * 20_000, "n": range(20_000)}),
    "long.parquet",
    compression="zstd",
    use_dictionary=False,
    column_encoding={"n": "DELTA_BINARY_PACKED"},
    data_page_size=1,
    write_batch_size=600,
)

days = pd.to_datetime(["2024-02-29 12:34:56", "1969-12-31 23:59:59", "2024-03-04 00:00:00"])
frequencies = ["Y", "Q-MAR", "M", "2M", "W", "W-WED", "W-SAT", "D", "h", "min", "s"]
periods = {each: days.to_period(each) for each in frequencies}
periods["B"] = days.to_period("B")
texts = {f"{name} as text": values.astype(str) for name, values in periods.items()}
pd.DataFrame(periods | texts).to_parquet("periods.parquet", write_statistics=False)
durations = {
    "ns": pa.array([93_784_000_000_001, -1, None], pa.duration("ns")),
    "list": pa.array([[1500], [], None], pa.list_(pa.duration("ms"))),
    "plain": [1, 2, 3],
    "s": pa.array([172_800, 0, -90_000], pa.duration("s")),
}
pq.write_table(pa.table(durations), "durations.parquet")
duckdb.sql("copy (select interval '14 months 3 days 1.5 seconds' as i) to 'interval.parquet'")

book = openpyxl.Workbook()
for value, code in [
    (1234, "00000"),
    (1234.5, '#,##0.00 "€"'),
    (-5, "#,##0_);(#,##0)"),
    (0.256, "0%"),
    (12345.678, "0.00E+00"),
    (45351, "dd.mm.yyyy"),
    (45351, "mm-dd-yy"),
    (0.1 + 0.2, "@"),
    (123456789012, "General"),
    (7, "broken["),
    (8, '0"' + "x" * 300 + '"'),
]:
    book.active.append([value])
    book.active.cell(book.active.max_row, 1).number_format = code
book.save("formats.xlsx")

for name in ["openpyxl.xlsx", "1904.xlsx"]:
    book = openpyxl.Workbook()
    if name == "1904.xlsx":
        book.epoch = CALENDAR_MAC_1904
    book.active.title = "Notes"
    book.active.sheet_state = "hidden"
    sheet = book.create_sheet("Sales & costs")
    sheet.append(["Köln <1>", 0.1 + 0.2, True, None, "=B1*2", "#DIV/0!"])
    sheet.append([])
    sheet.append(
        [
            dt.date(2024, 2, 29),
            dt.datetime.fromisoformat("2024-02-29T12:34:56"),
            dt.time(8, 15),
            dt.timedelta(hours=36),
            0.075,
            3,
        ]
    )
    sheet["E3"].number_format = "0.0%"
    sheet["F3"].number_format = '[Red]0 "days"'
    other = book.create_sheet("Long")
    for n in range(1100 if name == "openpyxl.xlsx" else 0):
        other.append([n])
    book.active = 1
    book.save(name)
