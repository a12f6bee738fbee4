CREATE TABLE joinery_store (
  one INTEGER PRIMARY KEY CHECK (one = 1),
  store_id BLOB NOT NULL,
  fence_token BLOB NOT NULL,
  -- Transactions ever committed: what the fence file counts along.
  transactions INTEGER NOT NULL,
  -- Kept apart from the joinery_log, whose last entry may be compacted away while its position must not come again.
  last_position INTEGER NOT NULL
, indexed_to INTEGER NOT NULL DEFAULT 0, format INTEGER NOT NULL DEFAULT 0) STRICT;
INSERT INTO joinery_store VALUES (1,x'3030303030303030303030303030303030303030303030303030303030303030',x'',0,3,0,3);
CREATE TABLE joinery_tenants (
  tenant INTEGER PRIMARY KEY,
  name BLOB NOT NULL UNIQUE
) STRICT;
INSERT INTO joinery_tenants VALUES (1,x'74656e616e74');
CREATE TABLE joinery_documents (
  document INTEGER PRIMARY KEY,
  tenant INTEGER NOT NULL,
  id BLOB NOT NULL,
  version INTEGER NOT NULL,
  incarnation BLOB NOT NULL,
  deleted INTEGER NOT NULL,
  attributes BLOB NOT NULL,
  snapshot_version INTEGER NOT NULL,
  compacted_version INTEGER NOT NULL, checksum INTEGER,
  UNIQUE (tenant, id)
) STRICT;
INSERT INTO joinery_documents VALUES (1,1,x'646f63',2,x'6931',0,x'6f6620646f63756d656e74',2,1,3592466904);
INSERT INTO joinery_documents VALUES (2,1,x'64656c65746564',2,x'6931',1,x'6f6620646f63756d656e74',0,2,845932045);
CREATE INDEX joinery_documents_alive ON joinery_documents (tenant, id) WHERE deleted = 0;
CREATE TABLE joinery_snapshots (
  document INTEGER PRIMARY KEY,
  version INTEGER NOT NULL,
  bytes BLOB NOT NULL,
  attributes BLOB NOT NULL
, checksum INTEGER, plain_length INTEGER) STRICT;
INSERT INTO joinery_snapshots VALUES (1,2,x'73746174652061742032',x'746167732061742032',852900443,null);
CREATE TABLE joinery_receipts (
  receipt INTEGER PRIMARY KEY,
  tenant INTEGER NOT NULL,
  scope BLOB NOT NULL,
  key BLOB NOT NULL,
  request_hash BLOB NOT NULL,
  answer BLOB NOT NULL,
  expires_at_ms INTEGER, checksum INTEGER,
  UNIQUE (tenant, scope, key)
) STRICT;
INSERT INTO joinery_receipts VALUES (1,1,x'73636f7065',x'6b6579',x'68617368206f66206b6579',x'616e7377657220746f206b6579',5,3554457015);
CREATE INDEX joinery_receipts_expiry ON joinery_receipts (expires_at_ms) WHERE expires_at_ms IS NOT NULL;
CREATE TABLE joinery_host_values (
  name BLOB PRIMARY KEY,
  value BLOB NOT NULL
, checksum INTEGER) STRICT, WITHOUT ROWID;
INSERT INTO joinery_host_values VALUES (x'6e616d6500',x'76616c756520f09f9880',1680431685);
CREATE INDEX joinery_snapshots_plain ON joinery_snapshots (document, plain_length) WHERE plain_length IS NOT NULL;
CREATE TABLE joinery_log (
  document INTEGER NOT NULL,
  version INTEGER NOT NULL,
  tenant INTEGER NOT NULL,
  position INTEGER NOT NULL,
  entry INTEGER NOT NULL DEFAULT 0,
  young INTEGER,
  ends BLOB,
  checksum INTEGER NOT NULL,
  attributes BLOB NOT NULL,
  change BLOB NOT NULL,
  PRIMARY KEY (document, version)
) STRICT, WITHOUT ROWID;
INSERT INTO joinery_log VALUES (1,2,1,2,0,2,null,0,x'00717dce2b000100046f6620620334a64bdd00280000',x'62ff4a4e52597000010000000000000000000000000000000000000000000000000000000000000000');
INSERT INTO joinery_log VALUES (2,2,1,4,0,null,x'6931',2157516868,x'6f6620656e64',x'656e64');
CREATE INDEX joinery_log_arrival ON joinery_log (tenant, coalesce(position, entry));
CREATE TABLE joinery_parts (part INTEGER PRIMARY KEY, bytes BLOB NOT NULL) STRICT;
CREATE TRIGGER joinery_documents_attributes_deleted AFTER DELETE ON joinery_documents WHEN length(OLD.attributes) = 40 AND substr(OLD.attributes, 1, 8) = x'ff4a4e5259700001' BEGIN DELETE FROM joinery_parts
    WHERE part BETWEEN CAST(substr(OLD.attributes, 9, 16) AS INTEGER) AND CAST(substr(OLD.attributes, 9, 16) AS INTEGER) + (CAST(substr(OLD.attributes, 25, 16) AS INTEGER) - 1) / 1000000; END;
CREATE TRIGGER joinery_documents_attributes_updated AFTER UPDATE OF attributes ON joinery_documents WHEN length(OLD.attributes) = 40 AND substr(OLD.attributes, 1, 8) = x'ff4a4e5259700001' BEGIN DELETE FROM joinery_parts
    WHERE part BETWEEN CAST(substr(OLD.attributes, 9, 16) AS INTEGER) AND CAST(substr(OLD.attributes, 9, 16) AS INTEGER) + (CAST(substr(OLD.attributes, 25, 16) AS INTEGER) - 1) / 1000000; END;
CREATE TRIGGER joinery_log_change_deleted AFTER DELETE ON joinery_log WHEN length(OLD.change) = 40 AND substr(OLD.change, 1, 8) = x'ff4a4e5259700001' BEGIN DELETE FROM joinery_parts
    WHERE part BETWEEN CAST(substr(OLD.change, 9, 16) AS INTEGER) AND CAST(substr(OLD.change, 9, 16) AS INTEGER) + (CAST(substr(OLD.change, 25, 16) AS INTEGER) - 1) / 1000000; END;
CREATE TRIGGER joinery_log_change_updated AFTER UPDATE OF change ON joinery_log WHEN length(OLD.change) = 40 AND substr(OLD.change, 1, 8) = x'ff4a4e5259700001' BEGIN DELETE FROM joinery_parts
    WHERE part BETWEEN CAST(substr(OLD.change, 9, 16) AS INTEGER) AND CAST(substr(OLD.change, 9, 16) AS INTEGER) + (CAST(substr(OLD.change, 25, 16) AS INTEGER) - 1) / 1000000; END;
CREATE TRIGGER joinery_log_attributes_deleted AFTER DELETE ON joinery_log WHEN length(OLD.attributes) = 40 AND substr(OLD.attributes, 1, 8) = x'ff4a4e5259700001' BEGIN DELETE FROM joinery_parts
    WHERE part BETWEEN CAST(substr(OLD.attributes, 9, 16) AS INTEGER) AND CAST(substr(OLD.attributes, 9, 16) AS INTEGER) + (CAST(substr(OLD.attributes, 25, 16) AS INTEGER) - 1) / 1000000; END;
CREATE TRIGGER joinery_log_attributes_updated AFTER UPDATE OF attributes ON joinery_log WHEN length(OLD.attributes) = 40 AND substr(OLD.attributes, 1, 8) = x'ff4a4e5259700001' BEGIN DELETE FROM joinery_parts
    WHERE part BETWEEN CAST(substr(OLD.attributes, 9, 16) AS INTEGER) AND CAST(substr(OLD.attributes, 9, 16) AS INTEGER) + (CAST(substr(OLD.attributes, 25, 16) AS INTEGER) - 1) / 1000000; END;
CREATE TRIGGER joinery_snapshots_bytes_deleted AFTER DELETE ON joinery_snapshots WHEN length(OLD.bytes) = 40 AND substr(OLD.bytes, 1, 8) = x'ff4a4e5259700001' BEGIN DELETE FROM joinery_parts
    WHERE part BETWEEN CAST(substr(OLD.bytes, 9, 16) AS INTEGER) AND CAST(substr(OLD.bytes, 9, 16) AS INTEGER) + (CAST(substr(OLD.bytes, 25, 16) AS INTEGER) - 1) / 1000000; END;
CREATE TRIGGER joinery_snapshots_bytes_updated AFTER UPDATE OF bytes ON joinery_snapshots WHEN length(OLD.bytes) = 40 AND substr(OLD.bytes, 1, 8) = x'ff4a4e5259700001' BEGIN DELETE FROM joinery_parts
    WHERE part BETWEEN CAST(substr(OLD.bytes, 9, 16) AS INTEGER) AND CAST(substr(OLD.bytes, 9, 16) AS INTEGER) + (CAST(substr(OLD.bytes, 25, 16) AS INTEGER) - 1) / 1000000; END;
CREATE TRIGGER joinery_snapshots_attributes_deleted AFTER DELETE ON joinery_snapshots WHEN length(OLD.attributes) = 40 AND substr(OLD.attributes, 1, 8) = x'ff4a4e5259700001' BEGIN DELETE FROM joinery_parts
    WHERE part BETWEEN CAST(substr(OLD.attributes, 9, 16) AS INTEGER) AND CAST(substr(OLD.attributes, 9, 16) AS INTEGER) + (CAST(substr(OLD.attributes, 25, 16) AS INTEGER) - 1) / 1000000; END;
CREATE TRIGGER joinery_snapshots_attributes_updated AFTER UPDATE OF attributes ON joinery_snapshots WHEN length(OLD.attributes) = 40 AND substr(OLD.attributes, 1, 8) = x'ff4a4e5259700001' BEGIN DELETE FROM joinery_parts
    WHERE part BETWEEN CAST(substr(OLD.attributes, 9, 16) AS INTEGER) AND CAST(substr(OLD.attributes, 9, 16) AS INTEGER) + (CAST(substr(OLD.attributes, 25, 16) AS INTEGER) - 1) / 1000000; END;
CREATE TRIGGER joinery_receipts_answer_deleted AFTER DELETE ON joinery_receipts WHEN length(OLD.answer) = 40 AND substr(OLD.answer, 1, 8) = x'ff4a4e5259700001' BEGIN DELETE FROM joinery_parts
    WHERE part BETWEEN CAST(substr(OLD.answer, 9, 16) AS INTEGER) AND CAST(substr(OLD.answer, 9, 16) AS INTEGER) + (CAST(substr(OLD.answer, 25, 16) AS INTEGER) - 1) / 1000000; END;
CREATE TRIGGER joinery_receipts_answer_updated AFTER UPDATE OF answer ON joinery_receipts WHEN length(OLD.answer) = 40 AND substr(OLD.answer, 1, 8) = x'ff4a4e5259700001' BEGIN DELETE FROM joinery_parts
    WHERE part BETWEEN CAST(substr(OLD.answer, 9, 16) AS INTEGER) AND CAST(substr(OLD.answer, 9, 16) AS INTEGER) + (CAST(substr(OLD.answer, 25, 16) AS INTEGER) - 1) / 1000000; END;
CREATE TRIGGER joinery_host_values_value_deleted AFTER DELETE ON joinery_host_values WHEN length(OLD.value) = 40 AND substr(OLD.value, 1, 8) = x'ff4a4e5259700001' BEGIN DELETE FROM joinery_parts
    WHERE part BETWEEN CAST(substr(OLD.value, 9, 16) AS INTEGER) AND CAST(substr(OLD.value, 9, 16) AS INTEGER) + (CAST(substr(OLD.value, 25, 16) AS INTEGER) - 1) / 1000000; END;
CREATE TRIGGER joinery_host_values_value_updated AFTER UPDATE OF value ON joinery_host_values WHEN length(OLD.value) = 40 AND substr(OLD.value, 1, 8) = x'ff4a4e5259700001' BEGIN DELETE FROM joinery_parts
    WHERE part BETWEEN CAST(substr(OLD.value, 9, 16) AS INTEGER) AND CAST(substr(OLD.value, 9, 16) AS INTEGER) + (CAST(substr(OLD.value, 25, 16) AS INTEGER) - 1) / 1000000; END;
CREATE VIEW joinery_heads AS
  SELECT document, tenant, id, incarnation, deleted, attributes, snapshot_version, compacted_version,
    newest AS version, checksum + newest - version AS checksum
  FROM (SELECT *, max(version, coalesce((SELECT version + coalesce(young, 1) - 1 FROM joinery_log
    WHERE joinery_log.document = joinery_documents.document ORDER BY version DESC LIMIT 1), 0)) AS newest FROM joinery_documents);
