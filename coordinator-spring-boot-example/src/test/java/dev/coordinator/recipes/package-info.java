/** Recipes for Java and Spring, with their tests. docs/guide/recipes.md and docs/guide/migrate.md show them. */
@NullMarked
package dev.coordinator.recipes;

import org.jspecify.annotations.NullMarked;
