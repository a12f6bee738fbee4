/** A list can ask whether documents have had a migration, by a field name that begins with a line feed. */

export const migrationField = (migration: string): string => `\n${migration}`

/** Returns the migration that a field name asks for, if any. */
export const migrationIn = (field: string): string | undefined => (field.startsWith('\n') ? field.slice(1) : undefined)
