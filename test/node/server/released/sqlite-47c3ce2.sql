-- The schema that the record server of release 47c3ce2 creates. Never edit it.
CREATE TABLE baton_records (store TEXT NOT NULL, scope TEXT NOT NULL, key TEXT NOT NULL, tag TEXT NOT NULL,
		written BIGINT NOT NULL, user_id BIGINT, several_users TEXT, body TEXT NOT NULL, PRIMARY KEY (store, scope, key));
CREATE INDEX baton_records_user ON baton_records (user_id) WHERE user_id IS NOT NULL;
CREATE INDEX baton_records_users ON baton_records (store, scope, key) WHERE several_users IS NOT NULL;
CREATE TABLE baton_versions (store TEXT NOT NULL, scope TEXT NOT NULL, key TEXT NOT NULL, tag TEXT NOT NULL,
		written BIGINT NOT NULL, user_id BIGINT, several_users TEXT, body TEXT NOT NULL, ended BIGINT NOT NULL, removed INTEGER NOT NULL,
			PRIMARY KEY (store, scope, key, written, tag));
CREATE INDEX baton_versions_ended ON baton_versions (ended);
CREATE INDEX baton_versions_user ON baton_versions (user_id) WHERE user_id IS NOT NULL;
CREATE INDEX baton_versions_users ON baton_versions (store, scope, key) WHERE several_users IS NOT NULL;
CREATE TRIGGER baton_records_replaced AFTER UPDATE ON baton_records WHEN OLD.written / 3600000 <> NEW.written / 3600000
			BEGIN INSERT INTO baton_versions (store, scope, key, tag, written, user_id, several_users, body, ended, removed) VALUES (OLD.store, OLD.scope, OLD.key, OLD.tag, OLD.written, OLD.user_id, OLD.several_users, OLD.body, NEW.written, 0); END;
CREATE TABLE baton_schema (version INTEGER NOT NULL);
INSERT INTO baton_schema (version) VALUES (2);
DROP TRIGGER IF EXISTS baton_records_removed;
CREATE TRIGGER baton_records_removed AFTER DELETE ON baton_records BEGIN INSERT INTO baton_versions (store, scope, key, tag, written, user_id, several_users, body, ended, removed) VALUES (OLD.store, OLD.scope, OLD.key, OLD.tag, OLD.written, OLD.user_id, OLD.several_users, OLD.body, CAST(round((julianday('now') - 2440587.5) * 86400000) AS INTEGER), 1); END;
CREATE TRIGGER baton_records_edited AFTER UPDATE OF body ON baton_records WHEN OLD.tag = NEW.tag
			BEGIN UPDATE baton_records SET tag = lower(hex(randomblob(16))) WHERE rowid = NEW.rowid; END;
CREATE TABLE baton_records_shared (user_id BIGINT, store TEXT, scope TEXT, key TEXT, PRIMARY KEY (user_id, store, scope, key)) WITHOUT ROWID;
INSERT OR IGNORE INTO baton_records_shared SELECT value, baton_records.store, baton_records.scope, baton_records.key FROM baton_records, json_each('[' || trim(baton_records.several_users, ',') || ']') WHERE several_users IS NOT NULL;
CREATE TRIGGER baton_records_shared_insert AFTER insert ON baton_records WHEN NEW.several_users IS NOT NULL BEGIN INSERT OR IGNORE INTO baton_records_shared SELECT DISTINCT value, NEW.store, NEW.scope, NEW.key FROM json_each('[' || trim(NEW.several_users, ',') || ']'); END;
CREATE TRIGGER baton_records_shared_update AFTER update ON baton_records WHEN coalesce(OLD.several_users, NEW.several_users) IS NOT NULL BEGIN DELETE FROM baton_records_shared WHERE user_id IN (SELECT value FROM json_each('[' || trim(OLD.several_users, ',') || ']')) AND (store, scope, key) = (OLD.store, OLD.scope, OLD.key);INSERT OR IGNORE INTO baton_records_shared SELECT DISTINCT value, NEW.store, NEW.scope, NEW.key FROM json_each('[' || trim(NEW.several_users, ',') || ']'); END;
CREATE TRIGGER baton_records_shared_delete AFTER delete ON baton_records WHEN OLD.several_users IS NOT NULL BEGIN DELETE FROM baton_records_shared WHERE user_id IN (SELECT value FROM json_each('[' || trim(OLD.several_users, ',') || ']')) AND (store, scope, key) = (OLD.store, OLD.scope, OLD.key); END;
CREATE TABLE baton_versions_shared (user_id BIGINT, store TEXT, scope TEXT, key TEXT, written BIGINT, tag TEXT, PRIMARY KEY (user_id, store, scope, key, written, tag)) WITHOUT ROWID;
INSERT OR IGNORE INTO baton_versions_shared SELECT value, baton_versions.store, baton_versions.scope, baton_versions.key, baton_versions.written, baton_versions.tag FROM baton_versions, json_each('[' || trim(baton_versions.several_users, ',') || ']') WHERE several_users IS NOT NULL;
CREATE TRIGGER baton_versions_shared_insert AFTER insert ON baton_versions WHEN NEW.several_users IS NOT NULL BEGIN INSERT OR IGNORE INTO baton_versions_shared SELECT DISTINCT value, NEW.store, NEW.scope, NEW.key, NEW.written, NEW.tag FROM json_each('[' || trim(NEW.several_users, ',') || ']'); END;
CREATE TRIGGER baton_versions_shared_update AFTER update ON baton_versions WHEN coalesce(OLD.several_users, NEW.several_users) IS NOT NULL BEGIN DELETE FROM baton_versions_shared WHERE user_id IN (SELECT value FROM json_each('[' || trim(OLD.several_users, ',') || ']')) AND (store, scope, key, written, tag) = (OLD.store, OLD.scope, OLD.key, OLD.written, OLD.tag);INSERT OR IGNORE INTO baton_versions_shared SELECT DISTINCT value, NEW.store, NEW.scope, NEW.key, NEW.written, NEW.tag FROM json_each('[' || trim(NEW.several_users, ',') || ']'); END;
CREATE TRIGGER baton_versions_shared_delete AFTER delete ON baton_versions WHEN OLD.several_users IS NOT NULL BEGIN DELETE FROM baton_versions_shared WHERE user_id IN (SELECT value FROM json_each('[' || trim(OLD.several_users, ',') || ']')) AND (store, scope, key, written, tag) = (OLD.store, OLD.scope, OLD.key, OLD.written, OLD.tag); END;
