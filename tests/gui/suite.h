// Lets several Qt Test classes share one executable: `gui_tests SUITE [Qt Test options]`.
#pragma once

#include <QObject>

#include <memory>

namespace stopline::test {

using SuiteFactory = std::unique_ptr<QObject> (*)();

/// The suite's name is the name of its source file without "_test.cpp".
bool registerSuite(const char* sourceFile, SuiteFactory factory) noexcept;

} // namespace stopline::test

#define STOPLINE_SUITE(Class)                                                                                \
    [[maybe_unused]] static const bool registered##Class = stopline::test::registerSuite(                    \
        __FILE__, []() -> std::unique_ptr<QObject> { return std::make_unique<Class>(); });
