-- The schema that the record server of release 70559e7 creates. Never edit it.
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
CREATE TRIGGER baton_records_removed AFTER DELETE ON baton_records BEGIN INSERT INTO baton_versions (store, scope, key, tag, written, user_id, several_users, body, ended, removed) VALUES (OLD.store, OLD.scope, OLD.key, OLD.tag, OLD.written, OLD.user_id, OLD.several_users, OLD.body, CAST(unixepoch('subsec') * 1000 AS INTEGER), 1); END;
