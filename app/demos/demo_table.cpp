#include "app/demos/demo_table.h"

#include <algorithm>

namespace stopline::app {

using namespace Qt::StringLiterals;

QStringList Demo::command() const {
    const QStringList program =
        isScript() ? QStringList{u"python3"_s, files.first()} : QStringList{u"./"_s + name};
    return program + arguments;
}

const QList<Demo>& allDemos() {
    static const QList<Demo> demos{
        {.name = u"rows"_s, .summary = u"hangs, because a loop ends early"_s, .files = {u"rows.c"_s}},
        {.name = u"river"_s,
         .summary = u"prints a NaN; its earlier version does not"_s,
         .files = {u"river.c"_s},
         .hasOldVersion = true},
        {.name = u"seasons"_s,
         .summary = u"crashes after an overflow on another rank"_s,
         .files = {u"seasons.c"_s},
         .ranks = 3},
        {.name = u"heat"_s,
         .summary = u"hangs, because all ranks send first (Fortran)"_s,
         .files = {u"heat.f90"_s},
         .arguments = {u"1000"_s}},
        {.name = u"profile"_s,
         .summary = u"writes past the end of an array (Fortran)"_s,
         .files = {u"profile.f90"_s},
         .ranks = 2},
        {.name = u"room"_s,
         .summary = u"blows up after 700 time steps"_s,
         .files = {u"room.c"_s, u"room.in"_s},
         .ranks = 2},
        {.name = u"rod"_s,
         .summary = u"has a misspelt key in its input file"_s,
         .files = {u"rod.c"_s, u"rod.in"_s},
         .ranks = 2,
         .arguments = {u"rod.in"_s}},
        {.name = u"nan_through_halo"_s,
         .summary = u"passes a NaN from rank to rank"_s,
         .files = {u"nan_through_halo.c"_s}},
        {.name = u"tally"_s, .summary = u"works, and writes a file"_s, .files = {u"tally.c"_s}, .ranks = 2},
        {.name = u"ring"_s, .summary = u"works, and passes a token around"_s, .files = {u"ring.c"_s}},
        {.name = u"halo"_s, .summary = u"works, and exchanges ghost cells"_s, .files = {u"halo.c"_s}},
        {.name = u"jacobi"_s,
         .summary = u"works, with mpi4py and NumPy (Python)"_s,
         .files = {u"jacobi.py"_s}}};
    return demos;
}

const Demo* findDemo(const QString& name) {
    const auto found = std::ranges::find(allDemos(), name, &Demo::name);
    return found != allDemos().end() ? &*found : nullptr;
}

QList<std::pair<QString, QString>> demoEnvironment() {
    QList<std::pair<QString, QString>> variables{
        {u"OMPI_MCA_rmaps_base_oversubscribe"_s, u"1"_s},
        {u"PRTE_MCA_rmaps_default_mapping_policy"_s, u":oversubscribe"_s}}; // version 5
    variables.removeIf([](const auto& one) { return qEnvironmentVariableIsSet(qPrintable(one.first)); });
    return variables;
}

} // namespace stopline::app
