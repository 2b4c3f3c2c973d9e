// Reads the same number in many ways. Rank 1 stores all of them.
// The unchecked conversions and allocations are the subject of the test.
// NOLINTBEGIN(bugprone-unchecked-string-to-number-conversion,clang-analyzer-*)
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <map>
#include <mpi.h>
#include <sstream>
#include <string>

double mapped, streamed, scaled, sent, argument, variable, element, constant;
int digits;

int main(int argc, char** argv) {
    int rank;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    std::map<std::string, std::string> settings;
    std::ifstream file("case.in");
    for (std::string line; std::getline(file, line);) {
        std::istringstream words(line);
        std::string key;
        words >> key;
        words >> settings[key];
    }
    mapped = std::stod(settings["mapped"]);
    std::istringstream(settings["streamed"]) >> streamed;
    scaled = atof(settings["scaled"].c_str()) * 3600;
    for (const char digit : settings["digits"]) {
        digits = 10 * digits + (digit - '0');
    }
    char text[400] = "";
    if (rank == 0) {
        std::ifstream("case.in").read(text, sizeof text - 1);
    }
    MPI_Bcast(text, sizeof text, MPI_CHAR, 0, MPI_COMM_WORLD);
    sscanf(strstr(text, "sent"), "sent %lf", &sent);
    argument = atof(argv[2]);
    variable = atof(getenv("DEPTH"));
    FILE* table = fopen("table.bin", "rb");
    fseek(table, 3 * sizeof element, SEEK_SET);
    fread(&element, sizeof element, 1, table);
    fclose(table);
    constant = atof("25");
    MPI_Finalize(); // END
}
// NOLINTEND(bugprone-unchecked-string-to-number-conversion,clang-analyzer-*)
