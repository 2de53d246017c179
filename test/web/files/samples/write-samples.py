"""Writes the Parquet and xlsx files in this folder. Run it here, with pyarrow and openpyxl."""

import datetime as dt
from decimal import Decimal

import openpyxl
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
